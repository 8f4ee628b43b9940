// How a schema's page and the editor are laid out. Each flow has subjects of its own.
const assert = require('node:assert/strict')
const { inspect } = require('./inspection')
const { PHONE, eventually } = require('./person')
const { record } = require('./registry')

const WIDE = { width: 1280, height: 800 }
const TRACE = `syntax = "proto3"; package trace; enum Flags { NONE = 0; }
  message Traces { repeated Scope scopes = 1; }
  message Scope { repeated Span spans = 1; }
  message Span { string name = 5; Kind kind = 6; repeated Event events = 11; Status status = 15;
    enum Kind { UNSPECIFIED = 0; SERVER = 2; } message Event { fixed64 time_unix_nano = 1; } }
  message Status { string message = 2; }`
const PAYMENT = {
  title: 'Payment', type: 'object',
  properties: {
    means: { description: 'How the customer pays. '.repeat(12), oneOf: [{ $ref: '#/$defs/Card' }, { type: 'object', properties: { iban: { type: 'string' } } }] },
    labels: { type: 'array', items: { type: 'string' } },
    status: { enum: ['waiting_for_authorization', 'partially_captured', 'refunded_after_dispute'].flatMap(name => [name, `${name}_again`, `${name}_twice`]) },
  },
  $defs: { Card: { type: 'object', description: 'A payment card.', properties: { number: { type: 'string', 'confluent:tags': ['PII'] } } } },
}
const NOTE = JSON.stringify(JSON.parse(record('Note', [{ name: 'id', type: 'long' }])), null, 2)
const BROKEN_NOTE = NOTE.replace('"fields": [', '"fields": [\n    {"name": "text", "type": "string"},')

const mainButtons = person => person.texts('main button:not(.quiet):visible')
const checking = fields => `check?${new URLSearchParams(fields)}`

async function at(person, viewport, act) {
  const usual = person.page.viewportSize()
  await person.page.setViewportSize(viewport)
  try {
    await act()
  } finally {
    await person.page.setViewportSize(usual)
    await person.page.emulateMedia({ colorScheme: null })
  }
}

async function each_named_type_has_a_section_and_the_carried_one_comes_first(person, { ann }) {
  await ann.register('traces', TRACE, { schemaType: 'PROTOBUF' })
  await person.open('subject?subject=traces')
  assert.deepEqual(await person.texts('.type h2'), [
    'message Traces', 'message Scope', 'message Span', 'enum Span.Kind', 'message Span.Event', 'message Status', 'enum Flags',
  ])
  assert.deepEqual((await person.rows('Members of Span')).map(row => row.slice(0, 3)), [
    ['name', 'string', '5'], ['kind', 'Kind', '6'], ['events', 'repeated Event', '11'], ['status', 'Status', '15'],
  ])
  assert.deepEqual(await person.rows('Members of Span.Kind'), [['UNSPECIFIED', '0'], ['SERVER', '2']])
  assert.equal(await person.page.locator('.index a').count(), 7)

  await person.activate(person.find('link', 'Event', '.members'))
  assert.equal(await person.text('.type:target h2'), 'message Span.Event')
  if (person.scripts) await at(person, WIDE, () => inspect(person))
}

async function objects_without_a_name_stay_nested_and_descriptions_take_the_free_width(person, { ann }) {
  await ann.register('payment', JSON.stringify(PAYMENT), { schemaType: 'JSON' })
  await person.open('subject?subject=payment')
  assert.deepEqual((await person.rows('Members of Payment')).map(row => row.slice(0, 2)), [
    ['means', 'one of'], ['(oneOf/0)', 'Card'], ['(oneOf/1)', 'object'], ['iban', 'string'], ['labels', 'array<string>'], ['status', 'any'],
  ])
  await person.sees('object Card A payment card. Used by', 'number string #PII')

  for (const viewport of [WIDE, PHONE]) {
    await at(person, viewport, async () => {
      const [means, iban] = await Promise.all(['means', 'iban'].map(name => person.find('link', name, '.members').boundingBox()))
      assert(iban.x > means.x + 10, `iban is at ${iban.x} px, and means at ${means.x}`)
      const description = await person.page.locator('.members .doc').boundingBox()
      assert(description.width > viewport.width / 2, `the description has ${description.width} px`)
      const heights = await person.page.locator('.value').evaluateAll(values => values.map(value => value.getBoundingClientRect().height))
      assert(heights.length === 9 && Math.max(...heights) < 25, `the values of the enum have the heights ${heights}`)
    })
  }
  if (person.scripts) await at(person, WIDE, () => inspect(person))
}

async function the_first_field_is_in_the_upper_half_and_the_text_has_one_tab(person) {
  await at(person, WIDE, async () => {
    await person.open('subject?subject=orders-value')
    const { y, height } = await person.page.locator('.members .row').first().boundingBox()
    assert(y + height <= WIDE.height / 2, `the first field ends at ${y + height} px`)
  })
  await person.open('subject?subject=orders-value&view=stored')
  assert.deepEqual([await person.text('.tabs [aria-current]'), await person.text('.switch [aria-current]')], ['Text', 'As stored'])
  assert(!(await person.texts('.tabs a')).includes('As stored'))
}

async function the_filters_of_a_list_are_folded_only_on_a_phone(person) {
  for (const [address, label] of [['subjects', 'Level'], ['audit', 'Outcome'], ['versions', 'Type']]) {
    for (const viewport of [PHONE, WIDE]) {
      await at(person, viewport, async () => {
        await person.open(address)
        assert.equal(await person.field(label).isVisible(), viewport === WIDE, `${address} at ${viewport.width} px`)
      })
    }
  }
}

async function the_editor_stands_beside_its_verdict_and_the_main_button_is_the_next_step(person, { ann }) {
  await ann.register('beside', NOTE)
  await at(person, WIDE, async () => {
    await person.open(checking({ subject: 'beside', schema: BROKEN_NOTE }))
    const boxes = [person.field('Schema'), person.page.locator('.verdict'), person.find('button', 'Apply the fix')].map(one => one.boundingBox())
    const [editor, verdict, fix] = await Promise.all(boxes)
    assert(editor.x + editor.width <= verdict.x && editor.y < WIDE.height / 2 && fix.y + fix.height < WIDE.height, JSON.stringify([editor, verdict, fix]))
  })
  assert.deepEqual(await mainButtons(person), ['Apply the fix'])
  await person.submit('Apply the fix')
  assert.deepEqual(await mainButtons(person), ['Register'])

  await person.paste('Schema', '{"type": "record"')
  await person.submit('Register', 422)
  assert.deepEqual(await mainButtons(person), ['Check'])
}

async function a_finding_leads_to_its_line(person, { ann }) {
  const proto = type => `syntax = "proto3";\nmessage Note {\n  string id = 1;\n  ${type} size = 2;\n}`
  const json = type => JSON.stringify({ type: 'object', properties: { id: {}, size: { type } } }, null, 1)
  for (const [language, old, schema, text] of [
    ['AVRO', NOTE, BROKEN_NOTE, '"text"'], ['PROTOBUF', proto('string'), proto('int32'), 'int32 size'], ['JSON', json('string'), json('integer'), '"size"'],
  ]) {
    await ann.register(`lined-${language}`, old, { schemaType: language })
    await person.open(checking({ subject: `lined-${language}`, language, schema }))
    const line = schema.split('\n').findIndex(one => one.includes(text)) + 1
    await person.activate(person.find('link', `Go to line ${line}`, '.findings').first())
    if (!person.scripts) continue
    const lineOfCursor = () => document.activeElement.value.slice(0, document.activeElement.selectionStart).split('\n').length
    assert.equal(await person.page.evaluate(lineOfCursor), line)
  }
}

async function the_editor_has_the_colours_of_the_tab_text_and_stays_a_text_area(person) {
  const spans = within => person.page.locator(`${within} span`).evaluateAll(all => all.map(span => [span.className, span.textContent, getComputedStyle(span).color]))
  for (const subject of ['money', 'payments-value', 'page-views-value']) {
    await person.open(`subject?subject=${subject}&view=text`)
    const shown = await spans('pre:first-of-type >> nth=0 >>')
    await person.open(`check?subject=${subject}&from=1`)
    assert.deepEqual(await spans('.colours'), person.scripts ? shown : [])
    assert(shown.length > 5)
  }
  if (!person.scripts) return

  const editor = person.field('Schema')
  const before = await editor.inputValue()
  await editor.focus()
  await person.page.keyboard.type('<b>"x"')
  assert.deepEqual([(await person.texts('.colours > div > div'))[0], await person.page.locator('.colours b').count()], ['<b>"x"{', 0])
  await eventually(async () => {
    await person.page.keyboard.press('Control+Z')
    assert.equal(await editor.inputValue(), before)
  })

  // The coloured copy follows the text area, which scrolls.
  await editor.fill(Array.from({ length: 300 }, (_, at) => `"line ${at + 1}"`).join('\n'))
  await editor.evaluate(area => { area.scrollTop = 100 * parseFloat(getComputedStyle(area).lineHeight) })
  await eventually(async () => {
    const [line, box] = [await person.page.locator('.colours').getByText('"line 101"').boundingBox(), await editor.boundingBox()]
    assert(Math.abs(line.y - box.y - 9) < 4, `line 101 is at ${line.y} px, and the editor at ${box.y}`)
  })

  await editor.fill(`"${'x'.repeat(100_000)}"`)
  assert.deepEqual([await spans('.colours'), await editor.evaluate(area => getComputedStyle(area).color === 'rgba(0, 0, 0, 0)')], [[], false])
}

async function each_level_and_mode_is_explained_where_it_is_chosen(person) {
  await person.open('settings?scope=:.__GLOBAL:')
  for (const [label, pattern] of [['Compatibility level', /upgrade/], ['Mode', /refuse/]]) {
    const choices = (await person.field(label).locator('option').allTextContents()).slice(1)
    const explained = person.page.locator('.explained', { has: person.field(label) })
    assert.deepEqual(await explained.locator('dt').allTextContents(), choices)
    for (const sentence of await explained.locator('dd').allInnerTexts()) assert.match(sentence, pattern)
  }
  await person.sees('BACKWARD Consumers upgrade first', 'FORWARD Producers upgrade first')
}

module.exports = [
  each_named_type_has_a_section_and_the_carried_one_comes_first,
  objects_without_a_name_stay_nested_and_descriptions_take_the_free_width, the_first_field_is_in_the_upper_half_and_the_text_has_one_tab,
  the_filters_of_a_list_are_folded_only_on_a_phone, the_editor_stands_beside_its_verdict_and_the_main_button_is_the_next_step,
  a_finding_leads_to_its_line, the_editor_has_the_colours_of_the_tab_text_and_stays_a_text_area, each_level_and_mode_is_explained_where_it_is_chosen,
]
