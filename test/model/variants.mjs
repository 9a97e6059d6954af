// What the variants of all models have in common.

/**
 * @param right - variants that must hold
 * @param wrong - variants that must be refuted
 * @param constantsOf - the lines of a variant's constants, as TLC reads them
 * @param symmetric - false if names matter, so that the module has no `Symmetry`
 *
 * States that differ only in names count as one, except for questions over time.
 */
export function variantsOf(module, { rules, right, wrong, constantsOf, symmetric = true }) {
  const all = [
    ...right.map((variant) => ({ ...rules, ...variant, mustHold: true })),
    ...wrong.map((variant) => ({ ...rules, ...variant, mustHold: false })),
  ];
  return all.map((variant) => {
    const { invariants, temporal } = variant;
    const question =
      temporal === undefined
        ? ['SPECIFICATION Spec', ...(symmetric ? ['SYMMETRY Symmetry'] : []), `INVARIANTS ${invariants.join(' ')}`]
        : ['SPECIFICATION FairSpec', `PROPERTY ${temporal}`];
    const configuration = ['CONSTANTS', ...constantsOf(variant), 'CHECK_DEADLOCK FALSE', ...question, ''].join('\n');
    return { ...variant, module, configuration };
  });
}
