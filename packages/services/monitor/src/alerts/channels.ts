import type { World } from '@samsa/ports'
import { present, urlAuthorization } from '@samsa/stdx'
import type { Settings } from '../settings.ts'
import type { Incident } from './incidents.ts'
import type { ChannelName } from './alert-store.ts'

const TIMEOUT_MS = 10_000

export interface Channel {
  readonly name: ChannelName
  /** Sends one message. Rejects unless the receiver has accepted it. */
  send(alerts: readonly Incident[]): Promise<void>
}

export function createChannels(world: World, settings: Settings): Channel[] {
  const { alertWebhookUrl: webhookUrl, alertMailUrl: mailUrl } = settings
  const channels: Channel[] = []
  if (webhookUrl !== undefined)
    channels.push({
      name: 'webhook',
      send: (alerts) => post(world, new URL(webhookUrl), settings, alerts),
    })
  if (mailUrl !== undefined)
    channels.push({ name: 'mail', send: (alerts) => mail(new URL(mailUrl), settings, alerts) })
  return channels
}

/** Chat services show the field `text`. */
async function post(
  { web }: World,
  url: URL,
  { clusterName }: Settings,
  alerts: readonly Incident[],
): Promise<void> {
  const headers: Record<string, string> = { 'content-type': 'application/json' }
  if (url.username !== '' || url.password !== '') headers['authorization'] = urlAuthorization(url)
  const body = JSON.stringify({
    cluster: clusterName,
    text: formatAlerts(clusterName, alerts),
    alerts,
  })
  const request = {
    url: url.origin + url.pathname + url.search,
    headers,
    body,
    timeoutMs: TIMEOUT_MS,
  }
  const { status } = await present(web, 'the world can send web requests').request(request)
  if (status >= 300) throw new Error(`${url.host} has responded with status ${status}`)
}

async function mail(
  url: URL,
  { clusterName, alertMailFrom, alertMailTo }: Settings,
  alerts: readonly Incident[],
): Promise<void> {
  const { createTransport } = await import('nodemailer')
  // A password is only sent with TLS, unless the URL has requireTLS=false.
  const defaults = {
    connectionTimeout: TIMEOUT_MS,
    greetingTimeout: TIMEOUT_MS,
    socketTimeout: TIMEOUT_MS,
    requireTLS: url.password !== '',
  }
  for (const [name, value] of Object.entries(defaults))
    if (!url.searchParams.has(name)) url.searchParams.set(name, String(value))
  const titles = alerts.slice(0, 3).map((alert) => `${stateText(alert)} ${alert.groupId}`)
  const subject = `[${clusterName}] ${titles.join(', ')}${alerts.length > 3 ? ` and ${alerts.length - 3} more` : ''}`
  await createTransport(url.href).sendMail({
    from: alertMailFrom,
    to: [...alertMailTo],
    subject,
    text: formatAlerts(clusterName, alerts),
  })
}

function stateText({ severity, recoveredAtMs, hasLostRecords, hasLostOffsets }: Incident): string {
  if (recoveredAtMs === null) return severity
  if (hasLostOffsets === true) return 'Offsets gone for'
  return hasLostRecords === true ? 'Records lost for' : 'Recovered'
}

function formatAlerts(clusterName: string, alerts: readonly Incident[]): string {
  return alerts.map((alert) => `[${clusterName}] ${alertText(alert)}`).join('\n')
}

function alertText(alert: Incident): string {
  if (alert.recoveredAtMs === null) return `${alert.severity}: ${alert.reason} ${alert.advice}`
  if (alert.hasLostOffsets === true)
    return `The alert for the group ${alert.groupId} has ended, because the monitor no longer finds its offsets. If they have expired or were deleted, its consumers will start at auto.offset.reset.`
  return alert.hasLostRecords === true
    ? `The alert for the group ${alert.groupId} has ended, but records were deleted before it read them. Check its consumers, and the retention of its topics.`
    : `The group ${alert.groupId} has recovered.`
}
