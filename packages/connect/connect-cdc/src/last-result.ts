/** Calls `compute` only when the argument is not that of the previous call. */
export function withLastResult<Argument, Result>(
  compute: (argument: Argument) => Result,
): (argument: Argument) => Result {
  let last: { readonly argument: Argument; readonly result: Result } | undefined
  return (argument) => {
    if (!last || last.argument !== argument) last = { argument, result: compute(argument) }
    return last.result
  }
}
