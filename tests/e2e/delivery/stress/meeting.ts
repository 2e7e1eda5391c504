/**
 * Lets the cells of a column share one incident, however many of them are selected. `incident` runs
 * once all that take part have arrived or ended.
 */
export function createMeeting<Outcome>(incident: () => Promise<Outcome> | Outcome) {
  const awaited = new Set<object>()
  const outcome = Promise.withResolvers<Outcome>()
  /** A cell calls this before its first `await`. */
  return function takePart() {
    const seat = {
      arrive(): Promise<Outcome> {
        if (awaited.delete(seat) && awaited.size === 0) outcome.resolve(incident())
        return outcome.promise
      },
      [Symbol.dispose]: (): void => void seat.arrive(),
    }
    awaited.add(seat)
    return seat
  }
}
