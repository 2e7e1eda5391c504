import type { MessageSchema } from '@samsa/protocol'
import type { ControllerApi } from '../controller-channel.ts'

/** Without a throttle time, an admin client repeats a rejected request at once. */
const RETRY_AFTER_MS = 1000

/**
 * Lets an API that creates partitions reject them with THROTTLING_QUOTA_EXCEEDED if a node has no
 * room for them in its heap.
 */
export function withHeapAdmission<Request extends MessageSchema, Response extends MessageSchema>(
  api: ControllerApi<Request, Response>,
): ControllerApi<Request, Response> {
  return {
    ...api,
    serve(controller, caller, body, done) {
      if (body['validateOnly'] === true) return api.serve(controller, caller, body, done)
      let isRejected = false
      const reserveHeap = (placements: readonly (readonly number[])[]): string | undefined => {
        const rejection = controller.heapRooms.reserve(placements)
        isRejected ||= rejection !== undefined
        return rejection
      }
      api.serve(controller, { ...caller, reserveHeap }, body, (response) => {
        if (response === undefined || !isRejected) return done(response)
        const throttleTimeMs = Math.max(RETRY_AFTER_MS, caller.throttle?.throttleMs ?? 0)
        done({ ...response, throttleTimeMs })
      })
    },
  }
}
