// Lints the hosted workflows. It does not run them.

import { join } from 'node:path';
import { fromConda, installOnce } from '../support/programs.mjs';
import { checkProgram, skipAllIf, suite } from '../support/suite.mjs';

const VERSION = '1.7.12';
suite({ parts: ['actionlint'] });
const { folder, reason } = installOnce(`actionlint-${VERSION}`, (made) => fromConda(made, `actionlint=${VERSION}`));
await skipAllIf('actionlint needs micromamba and conda-forge', reason);
await checkProgram('actionlint accepts the workflows', [join(folder, 'bin', 'actionlint'), '-verbose']);
