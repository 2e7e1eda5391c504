const RESOLVED = Promise.resolve()

/** Like `queueMicrotask`, for hot paths: Node's function creates an AsyncResource for each call. An exception becomes an unhandled rejection. */
export function inMicrotask(work: () => void): void {
  void RESOLVED.then(work)
}
