import { messageOf } from '@samsa/stdx'

/** The errors that single keys do not show, by key. */
export async function validateCapture(
  config: Readonly<Record<string, unknown>>,
  checkServer: () => Promise<void>,
  serverKey = 'database.hostname',
): Promise<Record<string, string>> {
  const errors: Record<string, string> = {}
  for (const kind of ['database', 'schema', 'table', 'collection', 'column', 'message.prefix']) {
    const [include, exclude] = [`${kind}.include.list`, `${kind}.exclude.list`]
    if (config[include] && config[exclude]) errors[exclude] = `Set either ${include} or ${exclude}`
  }
  if (Object.keys(errors).length > 0) return errors
  return await checkServer().then(
    () => ({}),
    (error: unknown) => ({ [serverKey]: messageOf(error) }),
  )
}
