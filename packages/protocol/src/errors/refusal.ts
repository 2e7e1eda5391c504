import type { ErrorName } from './errors.ts'
import { errors } from './errors.ts'

/** An expected failure: the error that a request, or a part of it, is answered with. The fields are those of responses. */
export class Refusal {
  readonly errorCode: number
  /** null means the error's default text. */
  readonly errorMessage: string | null

  constructor(error: ErrorName, errorMessage: string | null = null) {
    this.errorCode = errors[error].code
    this.errorMessage = errorMessage
  }
}
