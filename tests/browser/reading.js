// The flows that change nothing. `person` is signed in as the operator `ann`, and `other` has no session.
const assert = require('node:assert/strict')
const { eventually } = require('./person')
const { SENSORS, moneyMessage } = require('./sample')

const TIME = String.raw`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC`
const NAMES = '#results td:first-child > div > a'

// With scripts the list of names follows the form, and the page is not loaded again. The schemas are searched once the form is sent.
async function finds(person, expected, isInside = false) {
  if (!person.scripts || isInside) await person.submit('Search')
  const form = form => [...new FormData(form)]
  await eventually(async () => {
    assert.deepEqual([...new URL(person.page.url()).searchParams], await person.page.getByRole('search').evaluate(form))
    assert.deepEqual(await person.texts(NAMES), expected)
  })
}

async function a_key_signs_in_and_leads_back_to_the_asked_address(_, { other, vera }) {
  const [, id, secret] = vera.key.split('_')
  const asked = 'version?subject=orders-value&version=2&view=text'
  await other.open(asked)
  assert.match(other.address, /^sign-in\?next=/)
  await other.paste('API key', `rk_${id}_${'0'.repeat(64)}`)
  await other.submit('Sign in', 403)
  await other.sees('The key is wrong')
  await other.paste('API key', `rk_${id}_${secret}`)
  await other.submit('Sign in')
  assert.deepEqual([other.address, await other.text('.principal')], [asked, 'key:vera'])
  await other.submit('Sign out')
  await other.sees('You are signed out.')
  await other.open(asked)
  assert.match(other.address, /^sign-in\?/)
}

async function a_search_finds_by_each_kind(person) {
  await person.open('subjects?q=none')
  const loaded = () => person.page.evaluate(() => performance.timeOrigin)
  const before = await loaded()
  for (const [by, words, expected] of [
    ['Start of the name', 'pa', ['page-views-value', 'payments-value']],
    ['Record', 'Invoi*', ['invoices-value']],
    ['Field', 'cents', ['money', 'payments-value']],
    ['Documentation', 'newsl*', ['customers-value']],
    ['Tag', 'PII', ['customers-value', 'orders-value']],
    ['Owner', 'checkout', ['orders-value']],
    ['Record', 'cents', []],
    ['Anything', 'field:email tag:PII', ['customers-value']],
  ]) {
    await person.choose('In', by)
    await person.type('Search', words)
    await finds(person, expected, by !== 'Start of the name')
    if (by === 'Start of the name') assert.equal(await loaded() === before, person.scripts)
  }
  await person.page.reload()
  await person.sees('shop.Customer.email')
}

async function the_list_switches_state_and_context_and_has_pages(person) {
  await person.open('subjects?context=.')
  const orders = (await person.rows('Subjects')).find(([name]) => name === 'orders-value')
  assert.match(orders.join('|'), new RegExp(`^orders-value\\|Avro\\|BACKWARD_TRANSITIVE \\(own\\)\\|3\\|${TIME}\\|checkout$`))
  await person.follow('Versions')
  assert.equal((await person.texts(NAMES))[0], 'orders-value')
  await person.choose('State', 'Soft-deleted')
  await finds(person, ['carts-value'])
  await person.choose('State', 'Not deleted')
  await person.choose('Context', '.sensors')
  await finds(person, SENSORS.slice(0, 25))
  await person.follow('Next page')
  assert.deepEqual(await person.texts(NAMES), SENSORS.slice(25))
  assert.equal(await person.find('link', 'Next page').count(), 0)
  await person.follow('Settings', 'header')
  await person.sees('Settings of context .sensors')
}

async function a_subject_says_who_wrote_each_version_and_when(person, { ann }) {
  await person.open('subjects?by=name&q=or')
  await person.follow('orders-value')
  assert.equal(await person.text('header [aria-current]'), 'Subjects')
  await person.follow('History')
  const entries = await person.texts('.timeline > li')
  assert.equal(entries.length, 3)
  for (const [at, [version, state, author]] of [[3, 'enabled latest', 'ann'], [2, 'enabled', 'pipeline'], [1, 'deprecated', 'ann']].entries()) {
    const { id, ts } = await ann.get(`/subjects/orders-value/versions/${version}`)
    const time = new Date(ts).toISOString().slice(0, 19).replace('T', ' ')
    assert(entries[at].startsWith(`version ${version} ${state} By key:${author} · changed ${time} UTC Avro · id ${id}`), entries[at])
  }
  await person.follow('Settings')
  await person.unfold('Version 3')
  await person.follow('Version 2')
  await person.sees('key:pipeline')
  assert.deepEqual((await person.rows('Settings in force'))[1], ['Compatibility level', 'BACKWARD_TRANSITIVE', 'subject orders-value'])
}

async function a_version_has_five_views_and_its_example_decodes(person, { ann }) {
  const { schema } = await ann.get('/subjects/orders-value/versions/3')
  await person.open('version?subject=orders-value')
  await person.sees(/quantity long 1/, /ship_to \S*Address #PII/, 'The code of a campaign.')
  const code = () => person.page.locator('pre').first().textContent()
  await person.follow('Text')
  assert.deepEqual(JSON.parse(await code()), JSON.parse(schema))
  assert.match(await code(), /^\{\n +"type": "record",\n/)
  await person.follow('As stored')
  assert.equal(await code(), schema)
  await person.follow('Example')
  const example = JSON.parse(await code())
  assert.deepEqual(Object.keys(example), JSON.parse(schema).fields.map(field => field.name))
  await person.follow('Open it in the decoder')
  assert.deepEqual(JSON.parse(await code()), example)
  await person.page.goBack()
  await person.follow('References')
  const pictured = await person.page.locator('.graph a title').allTextContents()
  assert.deepEqual(pictured.sort(), [
    'address version 1', 'invoices-value version 1', 'money version 1', 'orders-value version 3', 'shipments-value version 1',
  ])
  await person.follow('money version 1', '.graph')
  assert.equal(await person.text('h1'), 'money')
  assert.deepEqual(await person.rows('Referrers'), [['orders-value', 'versions 1–3']])
}

async function a_difference_has_fields_and_a_verdict_for_each_level(person) {
  const verdicts = async () => {
    await person.unfold('Other levels')
    const rows = [...await person.rows('Verdict'), ...await person.rows('Other levels')]
    return Object.fromEntries(rows.map(([level, verdict]) => [level.split(' ')[0], verdict]))
  }
  const expected = forward => ({
    NONE: 'compatible', BACKWARD: 'compatible', BACKWARD_TRANSITIVE: 'compatible',
    FORWARD: forward, FORWARD_TRANSITIVE: forward, FULL: forward, FULL_TRANSITIVE: forward,
  })
  await person.open('subject?subject=orders-value')
  await person.follow('What changed')
  await person.sees(/quantity changed type int long/, /channel added/)
  assert.deepEqual(await verdicts(), expected('incompatible'))
  await person.unfold('Why')
  await person.sees('Readers of version 2 cannot read new data')
  await person.choose('Old version', '1')
  await person.choose('New version', '2')
  await person.submit('Compare')
  assert.deepEqual((await person.rows('Changes by field')).map(row => row.slice(0, 2)), [['shop.Order.coupon', 'added']])
  assert.deepEqual(await verdicts(), expected('compatible'))
}

async function an_id_and_a_guid_are_looked_up(person, { ann }) {
  const lookUp = async (asked, context = '') => {
    await person.paste('Id or guid', String(asked))
    await person.paste('Context of the id', context)
    await person.submit('Look up')
  }
  const { id, guid } = await ann.get('/subjects/payments-value/versions/1')
  await person.follow('Look up', 'header')
  await lookUp(id)
  assert.deepEqual(await person.rows('Versions with this id'), [['payments-value', 'version 1']])
  await lookUp(guid)
  assert.deepEqual(await person.rows('Ids of this guid'), [['Default', `id ${id}`]])
  await person.sees('message Payment')
  await lookUp(1, '.staging')
  assert.deepEqual(await person.rows('Versions with this id'), [[':.staging:returns-value', 'version 1']])
  await lookUp(999)
  await person.sees('No schema that you may read has this id')
}

async function the_decoder_reads_hex_and_base64(person, { ann }) {
  const message = await moneyMessage(ann)
  await person.open('decode')
  for (const format of ['hex', 'base64']) {
    await person.paste('Message, as hex or base64', message.toString(format))
    await person.submit('Decode')
    assert.deepEqual(JSON.parse(await person.text('pre')), { cents: 1999, currency: 'EUR' })
  }
  await person.follow('Address of this result')
  await person.sees('1999')
  await person.paste('Message, as hex or base64', message.subarray(0, -2).toString('hex'))
  await person.submit('Decode', 422)
}

async function the_statistics_count_and_lead_to_what_they_count(person) {
  await eventually(async () => {
    await person.open('statistics')
    assert.deepEqual(await person.texts('.numbers li'), ['36 subjects', '1 soft-deleted subjects', '38 versions', '2 soft-deleted versions'])
  })
  await person.follow('2 soft-deleted versions')
  assert.deepEqual((await person.rows('Versions')).map(([subject]) => subject), ['carts-value', 'carts-value'])
  await person.page.goBack()
  await person.follow('key:ben 1')
  assert.deepEqual((await person.rows('Events')).map(([, who, , where]) => [who, where]), [['key:ben', 'orders-value, owned by checkout']])
}

async function the_audit_trail_is_filtered(person) {
  await person.follow('Audit', 'header')
  assert.match((await person.rows('Events'))[0].join('|'), new RegExp(`^${TIME}\\|key:ann\\|subject deleted.*\\|carts-value`))
  await person.paste('Subject', 'orders-value')
  await person.showFilters()
  await person.paste('Principal', 'key:pipeline')
  await person.submit('Filter')
  const events = (await person.rows('Events')).map(([, who, , where]) => [who, where.split(', id')[0]])
  assert.deepEqual(events, [['key:pipeline', 'orders-value, version 2']])
}

async function the_api_page_has_each_call_of_the_document(person, { ann }) {
  const { paths } = await ann.get('/openapi.json')
  const calls = Object.entries(paths).flatMap(([path, methods]) => Object.keys(methods).map(method => `${method.toUpperCase()} ${path}`))
  await person.follow('API', 'header')
  assert.deepEqual((await person.texts('td:last-child')).sort(), calls.sort())
  await person.follow(paths['/subjects/{subject}/versions'].post.summary)
  await person.sees('POST /subjects/{subject}/versions', `curl -X POST '${person.site.api}/subjects/`, 'registerSchema')
}

module.exports = [
  a_key_signs_in_and_leads_back_to_the_asked_address, a_search_finds_by_each_kind, the_list_switches_state_and_context_and_has_pages,
  a_subject_says_who_wrote_each_version_and_when, a_version_has_five_views_and_its_example_decodes,
  a_difference_has_fields_and_a_verdict_for_each_level, an_id_and_a_guid_are_looked_up, the_decoder_reads_hex_and_base64,
  the_statistics_count_and_lead_to_what_they_count, the_audit_trail_is_filtered, the_api_page_has_each_call_of_the_document,
]
