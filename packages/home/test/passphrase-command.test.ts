import { expect, it } from 'vitest';
import { runPassphraseCommand } from '../src/passphrase/command.js';

const shell = (script: string) => ['/bin/sh', '-c', script];

it('a command that hangs is given up', async () => {
  const command = { home: '/', argv: ['/bin/sleep', '600'] };
  await expect(runPassphraseCommand(command, { environment: {} }, 10)).rejects.toMatchObject({
    code: 'PASSPHRASE_COMMAND',
    text: expect.stringContaining('did not end within'),
  });
});

it('a command may leave an agent behind that holds its output open', async () => {
  const printed = await runPassphraseCommand(
    { home: '/', argv: shell('/bin/sleep 600 & echo $!') },
    { environment: {} },
  );
  expect(process.kill(Number(printed))).toBe(true);
});

it('no shell reads the arguments, and the command has the environment', async () => {
  const context = { environment: { STORE: 'here' } };
  expect(await runPassphraseCommand({ home: '/', argv: ['/bin/echo', '$STORE; *'] }, context)).toBe('$STORE; *\n');
  expect(await runPassphraseCommand({ home: '/', argv: shell('echo $STORE') }, context)).toBe('here\n');
});
