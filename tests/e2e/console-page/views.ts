// Every view by its address, and the frame around them.
import assert from 'node:assert/strict'
import { becomes } from './shop.ts'
import type { Chapter } from './stage.ts'
import { DESKTOP, PHONE } from './console-user.ts'

/**
 * Each with a text that only the cluster's data can cause. The other chapters open the views that
 * need their changes.
 */
const VIEWS: Record<string, string | RegExp> = {
  '/': '2 of 2',
  '/topics': 'payments-dead',
  '/topics/orders': 'picture frame',
  '/topics/orders?message=2-99': '299.5',
  '/topics/orders/partitions': /^100$/,
  '/topics/clicks/traffic': /[1-9]\/s$/,
  '/topics/orders/writers-and-readers': 'shipping',
  '/topics/orders/settings': 'cleanup.policy',
  '/topics/orders/acls': 'Add ACL',
  '/schemas': 'orders-value',
  '/schemas/orders-value': '"Order"',
  '/schema-ids/1': 'orders-value, version 1',
  '/dead-letters': 'The amount is negative',
  '/dead-letters/payments-dead': 'key-2',
  '/dead-letters/payments-dead?message=0-0': 'RangeError',
  '/groups': 'popularity',
  '/groups/shipping': /^180$/,
  '/groups/popularity/members': 'clicks: 0',
  '/groups/shipping/settings': 'consumer.session.timeout.ms',
  '/groups/shipping/acls': 'Add ACL',
  '/streams': 'popularity',
  '/streams/popularity': /processor · [\d.]*[1-9]\/s/,
  '/alerts': 'shipping',
  '/cluster': 'Broker 2',
  '/cluster/quorum': /^Observer$/,
  '/cluster/settings': 'Set keys',
  '/brokers/1': 'data-1',
  '/brokers/1/settings': 'advertised.listeners',
  '/nowhere': 'No view has this address',
}

export const views: Chapter = async (user, { target }) => {
  const ofSamsa = {
    '/cluster/metrics?q=leadercount': 'kafka_server_replicamanager_leadercount',
    '/cluster/traffic': /^In [1-9]/,
    '/topics/clicks/writers-and-readers': 'checkout',
  }
  for (const [path, expected] of Object.entries({ ...VIEWS, ...(target === 'samsa' && ofSamsa) })) {
    await user.attempt(path, async () => {
      await user.open(path, expected)
      await user.inspect(`view ${path}`)
    })
  }
  await user.isRejected('no topic missing', () => user.page.goto('/topics/missing'))
  // The view would ask again.
  await user.page.goto('about:blank')
}

export const keyboard: Chapter = async (user) => {
  const { page } = user
  const press = async (key: string, focused: RegExp): Promise<void> => {
    await page.keyboard.press(key)
    await page.locator(':focus').filter({ hasText: focused }).waitFor()
  }
  await user.open('/', 'Brokers up')
  await press('Tab', /Skip to the content/)
  await page.keyboard.press('Control+k')
  await page.getByRole('combobox', { name: 'Name' }).waitFor()
  await page.keyboard.type('orders')
  await user.sees('orders-value')
  await user.inspect('go to')
  await press('Enter', /^orders$/)
  assert.equal(await page.title(), 'orders · Samsa')
  await user.sees('100 messages')
  await user.button('Save CSV').focus()
  await press('Tab', /299\.5/)
  await press('End', /200\.5/)
  await press('ArrowUp', /201\.5/)
  await page.keyboard.press('Enter')
  await user.sees('Offset 67 of partition 0')
  await press('Escape', /201\.5/)
  await page.goBack()
  await user.sees('Brokers up')
}

export const themeAndMenu: Chapter = async (user) => {
  const { page } = user
  const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor')
  await user.open('/', 'Brokers up')
  const light = await background()
  await page.getByLabel('Theme').selectOption('dark')
  await user.open('/', 'Brokers up')
  assert.notEqual(await background(), light)
  await page.getByLabel('Theme').selectOption('system')
  await becomes(background, light)

  await page.setViewportSize(PHONE)
  await page.getByRole('button', { name: 'Menu' }).click()
  await user.inspect('menu')
  await page.setViewportSize(PHONE)
  await page.getByRole('link', { name: 'Schemas' }).click()
  await page.getByRole('navigation', { name: 'Sections' }).waitFor({ state: 'hidden' })
  await page.setViewportSize(DESKTOP)
}
