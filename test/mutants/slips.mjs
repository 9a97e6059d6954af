// Slips beside the rules of docs/safety.md that can cost a key or the stake, in any package.

export const SLIP_MUTANTS = [
  {
    rule: 'after a resharing, fewer shares than the threshold do not give the key',
    file: 'packages/frost/src/resharing.ts',
    from: 'digestOf(sodium, plan, context, power)',
    to: 'digestOf(sodium, plan, context, plan.threshold)',
    tests: ['packages/frost/test/resharing.test.ts'],
  },
  {
    rule: 'a second signer that was seen with both keys of a rotation still holds both after a restart',
    file: 'packages/core/src/signing/storage/chain-record.ts',
    from: 'isEveryKey: permit.isEveryKey,',
    to: 'isEveryKey: false,',
    tests: ['packages/core/test/chain-record.test.ts'],
  },
  {
    rule: 'a recovered mark covers a vote at the next height that a home knows only as an intent',
    file: 'packages/core/src/recovery/recovered-marks.ts',
    from: 'const [top] = [...signed.map(({ mark }) => mark), ...intents].sort(',
    to: 'const [top] = signed.map(({ mark }) => mark).sort(',
    tests: ['packages/core/test/recovery/marks.test.ts'],
  },
  {
    rule: 'a resume waits until every fresh endpoint shows that the other signer is quiet',
    file: 'packages/core/src/signing/holds/quiet-blocks.ts',
    from: 'awaited.every((each) => quietBlocks(each, after) >= blocks)',
    to: 'awaited.some((each) => quietBlocks(each, after) >= blocks)',
    tests: ['packages/core/test/holds/quiet-blocks.test.ts'],
  },
  {
    rule: 'a changed CA file for nodes takes effect without a restart',
    file: 'packages/privval/src/grpc/tls-files.ts',
    from: "[certificateFile, keyFile, ...(this.#tls.mode === 'mutual' ? [this.#tls.clientCaFile] : [])]",
    to: '[certificateFile, keyFile]',
    tests: ['packages/privval/test/grpc-chains.test.ts'],
  },
  {
    rule: 'the content of a key file is synced to disk before the file gets its name',
    file: 'packages/home/src/files/private-file.ts',
    from: 'await handle.writeFile(content);\n      await handle.sync();',
    to: 'await handle.writeFile(content);',
    tests: ['packages/home/test/keystore/power-loss.test.ts'],
  },
  {
    rule: 'the last step of a cleanly stopped tmkms counts as signed',
    file: 'packages/home/src/other-signers/validator-state.ts',
    from: 'STEPS[read.step + 1]',
    to: 'STEPS[read.step]',
    tests: ['packages/home/test/keystore/validator-state.test.ts'],
  },
  {
    rule: 'a reload applies changed TLS settings of a port for nodes whose address stays the same',
    file: 'packages/daemon/src/cosigner/node-endpoints.ts',
    from: "node.kind === 'dial' ? node.address : node]);",
    to: "node.kind === 'dial' ? node.address : node.listen]);",
    tests: ['packages/daemon/test/cosigner/node-endpoints.test.ts'],
  },
  {
    rule: 'an old backup is kept if it has a sealed seed that the later backups lack',
    file: 'packages/cli/src/cluster-file/apply/old-backups.ts',
    from: 'hasFile(content, seed) && !later.backups.some((each) => hasFile(each, seed))',
    to: 'hasFile(content, seed) && !later.backups.some(() => hasFile(content, seed))',
    tests: ['packages/cli/test/cluster-file/offline.test.ts'],
  },
  {
    rule: 'key files are ignored by Git even if the existing .gitignore does not end with a newline',
    file: 'packages/cli/src/cluster-file/file/git-ignore.ts',
    from: "lines.at(-1) === '' ? '' : '\\n'",
    to: "''",
    tests: ['packages/cli/test/cluster-file/paths.test.ts'],
  },
];
