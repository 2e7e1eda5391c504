/** A setting, a file or a port does not allow the start. The message says what to change. */
export class SetupError extends Error {
  /** `message` is written for the user, who needs no stack trace. */
  constructor(message: string) {
    super(message)
    this.name = 'SetupError'
  }
}
