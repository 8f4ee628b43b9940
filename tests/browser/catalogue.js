// What the pages tell a reader and a team. Each flow has subjects of its own.
const assert = require('node:assert/strict')
const { Registry, record } = require('./registry')

const checking = fields => `check?${new URLSearchParams(fields)}`
const deprecated = person => person.texts('.row:has(.badge:text-is("deprecated")) .name')

async function a_subject_shows_its_owner_limits_branches_and_paragraphs(person, { ann }) {
  const properties = {
    code: { type: 'string', pattern: '^[A-Z]+$', description: 'One paragraph.\n\nAnother one.', deprecated: false },
    seats: { type: 'integer', minimum: 1, maximum: 9, deprecated: true },
    means: { oneOf: [{ title: 'Card', type: 'object' }, { type: 'array', maxItems: 3 }] },
  }
  await ann.register('fares', JSON.stringify({ type: 'object', properties }), { schemaType: 'JSON', metadata: { properties: { owner: 'Trams' } } })
  await person.open('subject?subject=fares')
  assert.match(await person.text('.facts'), /Owner Trams/i)
  await person.sees('pattern "^[A-Z]+$"', 'minimum 1', 'maximum 9', 'maxItems 3', 'Card (oneOf/0)')
  assert.deepEqual(await deprecated(person), ['seats'])
  assert.equal(await person.page.locator('.tree .doc').innerText(), properties.code.description)
}

async function protobuf_shows_what_is_deprecated_and_says_that_comments_are_dropped(person) {
  const schema = `syntax = "proto3"; option go_package = "a//b";
    message Stop { string gate = 1 [deprecated = true]; string door = 2 [json_name = "deprecated = true"]; }`
  await person.open(checking({ subject: 'stops', language: 'PROTOBUF', schema }))
  assert.doesNotMatch(await person.text(), /has comments/)
  await person.paste('Schema', `${schema} // A stop`)
  await person.submit('Check')
  await person.sees('This file has comments, which the registry does not store.')
  await person.submit('Register')
  await person.sees('Its comments are not stored.')
  assert.deepEqual(await deprecated(person), ['gate'])
}

async function whoever_may_create_a_subject_is_offered_that(_, { ann, other }) {
  for (const [role, created] of [['viewer'], ['developer=rides-*', 'rides-value'], ['developer=:.staging:rides-*', ':.staging:rides-value']]) {
    await other.context.clearCookies()
    await other.signIn((await new Registry(ann.site).as('rides', role)).key)
    assert.equal(await other.find('link', 'New subject').count(), created ? 1 : 0)
    if (!created) continue
    await other.follow('New subject')
    await other.paste('Subject', 'rides-value')
    await other.paste('Schema', '"int"')
    await other.submit('Check')
    await other.submit('Propose as a draft')
    await other.sees('The draft waits for approval.', created)
  }
}

async function a_rule_is_shown_with_its_subjects(person, { ann }) {
  await ann.call('POST', '/config/validation/rules', { preset: 'evolution-lint', name: 'tolls', subjects: ['tolls-value', 'tolls-key'] })
  await person.open('settings')
  const subjects = Object.fromEntries((await person.rows('Content rules')).map(([name, , reach]) => [name, reach]))
  assert.deepEqual([subjects.tolls, subjects['no-secrets']], ['tolls-value, tolls-key', 'All, in every context'])
}

async function a_check_says_if_it_leaves_out_older_versions(person, { ann }) {
  const ticket = type => record('Ticket', [{ name: 'price', type }])
  await ann.call('PUT', '/config/tickets', { compatibility: 'BACKWARD_TRANSITIVE' })
  for (const [type, hasOlder] of [['int', false], ['long', true]]) {
    await ann.register('tickets', ticket(type))
    await person.open(checking({ subject: 'tickets', schema: ticket('string') }))
    assert.equal((await person.text()).includes('leaves out the older versions'), hasOlder)
  }
}

async function a_refusal_does_not_repeat_the_schema(person) {
  const schema = 'syntax = "proto3";\nmessage Bill {\n  Coins sum = 1;\n\n\n\n  string far_away = 2;\n}'
  await person.open(checking({ subject: 'bills', language: 'PROTOBUF', schema }))
  assert.match(await person.text('.lead'), /Coins/)
  const outsideEditor = async () => (await person.text()).replace(await person.text('.editor'), '')
  assert.doesNotMatch(await outsideEditor(), /far_away/)
  await person.submit('Register', 422)
  assert.doesNotMatch(await outsideEditor(), /far_away/)
}

async function a_freeze_of_the_default_context_names_what_it_misses(person, { ann }) {
  await ann.call('PUT', '/mode/own-mode', { mode: 'READWRITE' })
  await person.open('settings')
  await person.choose('Mode', 'READONLY')
  await person.submit('Save the settings')
  await person.sees('Settings of the default context', 'These still accept schemas: context .sensors', 'subject own-mode')
  await person.choose('Mode', 'Not set')
  await person.submit('Save the settings')
  assert.doesNotMatch(await person.text(), /still accept/)
}

async function a_recent_refusal_shows_on_its_subject_for_those_who_may_see_it(person, { ann, ben, vera, other }) {
  await ann.register('refused', record('Trip', []))
  await person.open('subject?subject=refused')
  assert.doesNotMatch(await person.text(), /was refused/)
  const breaking = { schema: record('Trip', [{ name: 'city', type: 'string' }]) }
  assert.equal((await ann.send('POST', '/subjects/refused/versions', breaking)).status, 409)

  await other.signIn(vera.key)
  await other.open('subject?subject=refused')
  assert.doesNotMatch(await other.text(), /was refused|Refusals/)

  // A developer may not read the audit log, but may see refusals.
  await other.context.clearCookies()
  await other.signIn(ben.key)
  await other.open('subject?subject=refused')
  await other.sees('A registration by key:ann was refused')
  await other.follow('See why')
  assert.equal(await other.text('.tabs [aria-current]'), 'Refusals')
  await other.sees('Trip.city', 'Apply the fix')
}

// Returns the names that the browser has broken elsewhere than after a dot or an underscore.
const brokenWithinWords = elements => elements.filter(element => {
  const [walker, range] = [document.createTreeWalker(element, NodeFilter.SHOW_TEXT), document.createRange()]
  let before
  while (walker.nextNode()) {
    for (const [at, letter] of [...walker.currentNode.data].entries()) {
      range.setStart(walker.currentNode, at)
      range.setEnd(walker.currentNode, at + 1)
      const { top, height } = range.getBoundingClientRect()
      if (before && top > before.top + height / 2 && !'._ '.includes(before.letter)) return true
      before = { top, letter }
    }
  }
  return false
}).map(element => element.textContent)

async function names_break_only_after_dots_and_underscores(person, { ann }) {
  const fields = ['store_id', 'end_time_unix_nano', 'dropped_attributes_count_of_the_previous_export'].map(name => ({ name, type: 'long', default: 0 }))
  const nested = inner => ['Span', 'ScopeSpans', 'ResourceSpans', 'TracesData'].reduce(
    (within, name) => [{ name: name.toLowerCase(), type: { type: 'record', name, namespace: 'opentelemetry.proto.trace.v1', fields: within } }], inner)
  await ann.register('spans', record('Export', nested([])))
  await ann.register('spans', record('Export', nested(fields)))

  const usual = person.page.viewportSize()
  for (const width of [1360, 390]) {
    await person.page.setViewportSize({ width, height: usual.height })
    for (const [address, names] of [['subject', '.tree .name'], ['difference', '[aria-label="Changes by field"] code']]) {
      await person.open(`${address}?subject=spans`)
      await person.sees('end_time_unix_nano')
      assert.deepEqual(await person.page.locator(names).evaluateAll(brokenWithinWords), [], `${address} at ${width} px`)
    }
  }
  await person.page.setViewportSize(usual)
}

async function the_editor_is_tall_and_the_settings_tab_leads_to_the_form(person) {
  await person.open('check')
  const { height } = await person.field('Schema').boundingBox()
  assert(height > 500, `the editor has ${height} px`)
  await person.open('subject?subject=money&view=settings')
  await person.follow('Change')
  await person.sees('Configuration of this scope')
}

module.exports = [
  a_subject_shows_its_owner_limits_branches_and_paragraphs, protobuf_shows_what_is_deprecated_and_says_that_comments_are_dropped,
  whoever_may_create_a_subject_is_offered_that, a_rule_is_shown_with_its_subjects, a_check_says_if_it_leaves_out_older_versions,
  a_refusal_does_not_repeat_the_schema, a_freeze_of_the_default_context_names_what_it_misses,
  a_recent_refusal_shows_on_its_subject_for_those_who_may_see_it, names_break_only_after_dots_and_underscores,
  the_editor_is_tall_and_the_settings_tab_leads_to_the_form,
]
