// The address of every page, with its empty states and errors. Each is inspected, and some are the pictures of docs/images/ui.
const assert = require('node:assert/strict')
const { join } = require('node:path')
const commands = require('./commands')
const { Links, inspect, look } = require('./inspection')
const { DESKTOP, PHONE, Person, eventually } = require('./person')
const { Registry } = require('./registry')
const { check } = require('./report')
const { BREAKING_ORDER, LARGE, ORDER_REFERENCES, PAYMENT, fill, moneyMessage } = require('./sample')

const MAX_PICTURE_HEIGHT = 1000
// What a small phone leaves of its height beside the bars of the browser.
const PHONE_SCREEN = 600
const BREAKING = { schema: JSON.stringify(JSON.parse(BREAKING_ORDER), null, 2), references: JSON.stringify(ORDER_REFERENCES) }
const query = fields => new URLSearchParams(fields).toString()

// `download` and `sign-out` only take forms, and have no page.
// A stop has an address and a text that the page must show. It may have a status, the name and height of a picture, and a button to press.
const filled = ({ guid, message }) => [
  ['subjects', ':.sensors:hall-01-value'],
  ['subjects?q=order', 'Inside schemas'],
  ['subjects?q=odrers&sort=versions&type=AVRO', 'The name is similar.'],
  ['subjects?q=field:coupon&older=true', 'In versions 2–3'],
  ['field?subject=orders-value&path=shop.Order.coupon', 'is in versions 2–3', { picture: 'field' }],
  ['subjects?context=.', 'payments-value', { picture: 'subjects' }],
  ['subjects?q=tag:PII', 'shop.Customer.email', { picture: 'search' }],
  ['subjects?context=.sensors&sort=change', 'Next page'],
  ['subjects?q=1', 'More subjects have this schema.'],
  ['subjects?q=nothing', 'matches.'],
  ['subject?subject=orders-value', 'BACKWARD_TRANSITIVE', { picture: 'subject' }],
  ['subject?subject=orders-value&view=history', 'changes since version 2', { picture: 'history' }],
  ['subject?subject=orders-value&view=settings', 'Compatibility level'],
  ['subject?subject=orders-value&view=refusals', 'recent refused registrations'],
  ['subject?subject=carts-value&done=deleted', 'Soft-deleted.'],
  ['subject?subject=missing', 'This subject has no versions.', { status: 404 }],
  ['version?subject=orders-value&version=2', 'The code of a campaign.'],
  ['version?subject=customers-value&view=text', 'Metadata', { picture: 'text' }],
  ['version?subject=orders-value&view=stored', 'byte for byte'],
  ['version?subject=orders-value&view=references', 'shipments-value', { picture: 'references' }],
  ['version?subject=customers-value&view=references', 'no references and no referrers'],
  ['version?subject=payments-value&view=example', 'On the wire', { picture: 'example' }],
  ['version?subject=payments-value', 'order_id'],
  ['version?subject=page-views-value', 'required'],
  ['version?subject=orders-value&version=9', 'Not found', { status: 404 }],
  ['versions?language=PROTOBUF', 'payments-value'],
  ['versions?state=deleted', 'carts-value'],
  ['versions', 'hall-27-value', { picture: 'versions', height: 600 }],
  ['difference?subject=orders-value', 'Other levels', { picture: 'difference' }],
  ['difference?subject=money', 'There is no earlier version.'],
  ['check', 'A check stores nothing.'],
  [`check?${query({ subject: 'orders-value', ...BREAKING })}`, 'Apply the fix', { picture: 'check' }],
  [`check?${query({ subject: 'logins', language: 'PROTOBUF', schema: PAYMENT.replace('order_id', 'password') })}`, 'no-secrets'],
  [`check?${query({ language: 'PROTOBUF', schema: PAYMENT })}`, 'The schema parses.'],
  [`check?${query({ schema: LARGE })}`, 'Filter types and fields'],
  [`check?${query({ subject: 'orders-value', schema: BREAKING.schema })}`, 'Imports and types of other subjects'],
  ['register?subject=payments-value&from=1', 'Register a schema', { picture: 'register' }],
  ['drafts', 'gift_note', { picture: 'drafts' }],
  ['subject?subject=money', 'Used by Line.price in orders-value'],
  ['draft?subject=orders-value&draft=1', 'gift_note', { picture: 'draft' }],
  ['delete?subject=carts-value', 'This cannot be undone.', { picture: 'delete' }],
  ['delete?subject=payments-value&version=1', 'Nothing was deleted', { press: 'Soft-delete', status: 400 }],
  ['restore?subject=carts-value', 'Soft-deleted versions', { picture: 'restore' }],
  ['restore?subject=money', 'There is nothing to undelete.'],
  ['settings?scope=orders-value', 'BACKWARD_TRANSITIVE', { picture: 'settings' }],
  ['settings', 'no-secrets'],
  ['contexts', 'What the next release will use', { picture: 'contexts' }],
  ['lookup?q=1', 'Versions with id', { picture: 'lookup' }],
  [`lookup?q=${guid}`, 'Ids of this guid'],
  ['lookup?q=999', 'has this id or guid'],
  ['decode', 'There is no message yet.'],
  [`decode?message=${message.toString('hex')}`, '1999', { picture: 'decode' }],
  ['decode?message=!', 'The bytes cannot be read', { status: 400 }],
  ['statistics', 'Most active principals', { picture: 'statistics' }],
  ['audit?subject=orders-value', 'key:pipeline', { picture: 'audit' }],
  ['audit', ' more'],
  ['audit?from=2020-01-01&to=2020-01-31', 'There are no such events'],
  ['refusals?subject=money', 'No refusal is known.'],
  ['audit?principal=nobody', 'There are no such events'],
  ['state?subject=orders-value&version=2', 'You can enable it again.'],
  ['state?subject=money&version=1&state=DEPRECATED', '1 subject refers to version 1 of money'],
  ['keys', 'Not allowed', { status: 403 }],
  ['webhooks', 'There are no webhooks.'],
  ['api', '/subjects/{subject}/versions', { picture: 'api', height: 860 }],
  ['api?operation=registerSchema', 'registerSchema'],
  ['api?type=RegisterSchemaResponse', 'Member'],
  ['api?error=40401', 'Operations that can return'],
  ['authorize?issuer=corp', 'needs REGISTRAR_UI_URL', { status: 400 }],
  ['callback', 'needs REGISTRAR_UI_URL', { status: 400 }],
  ['nowhere', 'There is no page at this address.', { status: 404 }],
]
const EMPTY = [
  ['keys', 'administrator'],
  ['drafts', 'waits for approval.'],
  ['exporters', 'There is no exporter.'],
  ['subjects', 'There are no subjects here yet'],
  ['versions', 'There is no such version'],
  ['contexts', 'besides the default one.'],
  ['settings', 'There are no content rules.'],
  ['statistics', 'No dashboard is named.'],
]
const OF_VIEWER = [['delete?subject=money', 'You lack the permission', { status: 403 }]]
const SIGNED_OUT = [['sign-in', 'API key', { picture: 'sign-in' }]]

class Album {
  constructor(folder) {
    Object.assign(this, { folder, names: [] })
  }

  // The picture ends with the content, or at a height that keeps its file small.
  async add(name, page, most = MAX_PICTURE_HEIGHT) {
    const { width } = page.viewportSize()
    const height = await page.evaluate(() => Math.ceil(document.querySelector('main').getBoundingClientRect().bottom + scrollY))
    const clip = { x: 0, y: 0, width, height: Math.min(height, most) }
    await page.screenshot({ path: join(this.folder, `${name}.png`), fullPage: true, clip })
    this.names.push(name)
  }
}

// Returns the commands that the pages offer. With `key`, the person signs in after the last stop.
async function walk(person, whose, stops, album, key) {
  const [links, offered] = [new Links(person), new Set()]
  for (const [address, text, { status = 200, picture, height, press } = {}] of stops) {
    await check(`${whose}: ${address.slice(0, 60)}`, async () => {
      await look(person.page, DESKTOP, 'light')
      await person.open(address, press ? 200 : status)
      if (press) await person.submit(press, status)
      await person.sees(text)
      if (picture) await album.add(picture, person.page, height)
      await links.collect()
      for (const command of await commands.offered(person.page)) offered.add(command)
      await inspect(person)
    })
  }
  await check(`${whose}: every link answers`, async () => {
    // The link in the header of the sign-in needs a session.
    if (key) await person.signIn(key)
    await links.answer()
  })
  return offered
}

async function runAll(offered, whose, key) {
  assert(offered.size > 0, 'there are commands')
  for (const command of offered) await check(`${whose}: ${command.split(' \\')[0]}`, async () => commands.run(command, key))
}

async function findsPlantedFlaws(person) {
  await person.open('decode')
  await person.page.locator('main').evaluate(main => {
    main.insertAdjacentHTML('beforeend', '<p id="flaw">7 subjects</p><input><a href="nowhere">Away</a>')
    Object.assign(document.getElementById('flaw').style, { width: '400px', color: '#333' })
  })
  const links = new Links(person)
  await links.collect()
  await assert.rejects(links.answer(), /404 .*nowhere/)
  const { actual } = await inspect(person).then(() => ({ actual: [] }), error => error)
  for (const flaw of ['a number is no link: 7', '1200 px, light: label', '1200 px, dark: color-contrast', '360 px, light: the page scrolls']) {
    assert(actual.some(finding => finding.startsWith(flaw)), `${flaw}: ${actual}`)
  }
}

async function tour(browser, { site, empty, folder }) {
  const { ann, vera } = await fill(new Registry(site))
  const known = { guid: (await ann.get('/subjects/money/versions/1')).guid, message: await moneyMessage(ann) }
  const [album, person, newcomer] = [new Album(folder), await Person.at(browser, site), await Person.at(browser, empty)]
  await walk(person, 'signed out', SIGNED_OUT, album, vera.key)
  await walk(person, 'viewer', OF_VIEWER, album)
  await person.signIn(ann.key)
  await eventually(async () => assert.equal((await ann.get('/stats')).deletedSubjects, 1))
  const offered = await walk(person, 'shop', filled(known), album)
  for (const [name, viewport, scheme, address] of [['dark', DESKTOP, 'dark', 'version'], ['phone', PHONE, 'light', 'subject']]) {
    await look(person.page, viewport, scheme)
    await person.open(`${address}?subject=orders-value`)
    await album.add(name, person.page)
  }
  for (const name of ['subject', 'version']) {
    await check(`on a phone, the first screen of a ${name} shows the schema`, async () => {
      await person.open(`${name}?subject=orders-value`)
      const { y, height } = await person.page.locator('.members .row').nth(1).boundingBox()
      assert(y + height <= PHONE_SCREEN, `the second field ends at ${y + height} px`)
    })
  }
  await check('the inspection finds planted flaws', () => findsPlantedFlaws(person))
  await runAll(offered, 'shop', ann.key)
  await newcomer.signIn(empty.key)
  await runAll(await walk(newcomer, 'new registry', EMPTY, album), 'new registry', empty.key)
  return album.names
}

module.exports = { tour }
