import assert from 'node:assert/strict'
import { test } from 'node:test'
import { basicAuthorization } from '@samsa/stdx'
import { fileNameOf, locate, parseCoordinates } from './maven.ts'

test("coordinates have Maven's order", () => {
  const file = (text: string): string | undefined => {
    const coordinates = parseCoordinates(text)
    return coordinates && fileNameOf(coordinates)
  }
  assert.equal(file('io.shop:sink:1.2.Final'), 'io.shop.sink-1.2.Final.jar')
  assert.equal(file('io.shop:sink:zip:plugin:1.2'), 'io.shop.sink-1.2-plugin.zip')
  for (const text of ['io.shop:sink', 'a:b:[1,2)', 'a:../b:1', 'a:b:${x}', 'https://a:1/b.zip'])
    assert.equal(file(text), undefined)
})

test('a repository is reached through its mirror, with the password of that', () => {
  const mirror = (id: string, of: string): string =>
    `<mirror>\n<id>${id}</id><url> https://${id} </url><mirrorOf>${of}</mirrorOf></mirror>`
  const settings = `<settings><mirrors>
    <!-- ${mirror('old', 'central')} -->${mirror('all', '*, !own')}
    ${mirror('near', 'central')}</mirrors><servers>
    <server><id>near</id><username>ada</username><password>a&amp;b</password></server>
    </servers></settings>`
  const find = (id: string) => locate(settings, { id, url: 'https://direct' })
  assert.deepEqual(find('central'), {
    url: 'https://near',
    authorization: basicAuthorization('ada', 'a&b'),
  })
  assert.deepEqual(find('other'), { url: 'https://all', authorization: undefined })
  assert.deepEqual(find('own'), { url: 'https://direct', authorization: undefined })
})

test('a password is read as XML, and stays text', () => {
  const passwords = { '007': '007', 'a&lt;&#35;b': 'a<#b', '<![CDATA[a<b]]>': 'a<b' }
  for (const [written, password] of Object.entries(passwords)) {
    const server = `<id>own</id><username>ada</username><password>${written}</password>`
    const xml = `<settings><servers><server>${server}</server></servers></settings>`
    const { authorization } = locate(xml, { id: 'own', url: 'https://example.com' })
    assert.equal(authorization, `Basic ${btoa(`ada:${password}`)}`)
  }
})
