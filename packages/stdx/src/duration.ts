/** Parses an ISO 8601 duration in the format of java.time.Duration: `P3D`, `PT1H30M`, `P2DT0.5S`. Returns undefined if it is invalid or negative. */
export function parseDurationMs(text: string): number | undefined {
  const match = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:[.,]\d{0,9})?)S)?)?$/i.exec(text)
  if (match === null || /^P$|T$/i.test(text)) return undefined
  const [, days = '0', hours = '0', minutes = '0', seconds = '0'] = match
  return Math.trunc(
    Number(days) * 86_400_000 + Number(hours) * 3_600_000 + Number(minutes) * 60_000 + Number(seconds.replace(',', '.')) * 1000,
  )
}
