// The flows that check and change. Each has subjects of its own, and asks the API what has happened.
const assert = require('node:assert/strict')
const { eventually } = require('./person')
const { record } = require('./registry')
const { PAYMENT } = require('./sample')

const ID = { name: 'id', type: 'long' }
const FIRST = record('Note', [ID])
const SECOND = record('Note', [ID, { name: 'text', type: 'string', default: 'Grüße + 100%' }])

async function a_check_says_why_and_what_would_be_accepted(person, { ann }) {
  await ann.register('checked', FIRST)
  await person.open('subject?subject=checked')
  await person.follow('Check a schema')
  assert.deepEqual(JSON.parse(await person.field('Schema').inputValue()), JSON.parse(FIRST))
  for (const [schema, results, ...expected] of [
    ['{"type": "record"', ['failed', 'not checked', 'not checked'], 'It would be refused.'],
    [record('Note', [ID, { name: 'text', type: 'string' }]), ['passed', 'passed', 'failed'], 'Why BACKWARD refuses it'],
    [SECOND.replace('text', 'password'), ['passed', 'failed', 'passed'], 'It would be refused.', 'ERROR no-secrets'],
    [SECOND, ['passed', 'passed', 'passed'], 'It would be accepted, as version 2.', 'Note.text added'],
  ]) {
    await person.paste('Schema', schema)
    await person.submit('Check')
    assert.deepEqual((await person.rows('Steps of the check')).map(([, result]) => result), results)
    await person.sees(...expected)
    if (results[2] === 'failed') assert.match(await person.text('.remedy'), /default/)
  }
  await person.follow('Address of this result')
  assert.equal(await person.field('Schema').inputValue(), SECOND)
  assert.deepEqual(await ann.versions('checked'), [1])
}

async function a_file_is_checked_and_registered(person, { ann }) {
  await person.open('check')
  await person.paste('Subject', 'uploaded')
  await person.upload('Or choose or drop a file', 'payment.proto', PAYMENT)
  if (person.scripts) await eventually(async () => assert.equal(await person.field('Schema').inputValue(), PAYMENT))
  await person.submit('Check')
  await person.sees('It would be accepted, as version 1.')
  await person.submit('Register')
  assert.equal((await ann.get('/subjects/uploaded/versions/1')).schemaType, 'PROTOBUF')
}

async function a_schema_is_registered(person, { ann }) {
  await person.open('subject?subject=new%20notes%2B', 404)
  await person.follow('Register a schema')
  await person.paste('Schema', SECOND)
  await person.submit('Register')
  await person.sees('The schema is registered.', 'key:ann')
  await person.follow('Register a version')
  await person.paste('Schema', '"string"')
  await person.submit('Register', 409)
  assert.deepEqual(await ann.versions('new notes+'), [1])
  assert.equal((await ann.get('/subjects/new%20notes%2B/versions/1')).schema, SECOND)
}

async function a_refusal_leads_to_its_fix(person, { ann }) {
  await ann.register('fixed', FIRST)
  await person.open(`register?${new URLSearchParams({ subject: 'fixed', metadata: '{"properties": {"owner": "notes"}}' })}`)
  await person.paste('Schema', record('Note', [ID, { name: 'text', type: 'string' }]))
  await person.submit('Register', 409)
  assert.deepEqual([(await person.texts('.notice.bad')).length, (await person.texts('h2'))[0]], [1, 'Why BACKWARD refuses it'])
  assert.match(await person.text('.diff .added'), /"default"/)
  await person.submit('Apply the fix')
  assert.deepEqual(await ann.versions('fixed'), [1])
  await person.submit('Register')
  const { schema, metadata } = await ann.get('/subjects/fixed/versions/2')
  assert.deepEqual(['default' in JSON.parse(schema).fields[1], metadata.properties.owner], [true, 'notes'])
}

async function imports_are_offered_as_references(person, { ann }) {
  await ann.register('unit.proto', 'syntax = "proto3"; message Unit {}', { schemaType: 'PROTOBUF' })
  await ann.register('odd', '{"type": "string"}', { schemaType: 'JSON' })
  for (const [language, schema, name, subject, isFound] of [
    ['AVRO', record('Fee', [{ name: 'sum', type: 'shop.Money' }]), 'shop.Money', 'money', true],
    ['PROTOBUF', 'syntax = "proto3"; import "unit.proto"; message Load { Unit unit = 1; }', 'unit.proto', 'unit.proto', true],
    ['JSON', '{"items": {"$ref": "label.json"}}', 'label.json', 'odd', false],
  ]) {
    await person.open(`check?subject=importing-${language}&language=${language}`)
    await person.paste('Schema', schema)
    await person.submit('Check')
    assert.equal(await person.field(name).inputValue(), isFound ? `${subject}@1` : '')
    if (!isFound) {
      await person.paste(name, 'mistyped')
      await person.submit('Check')
      await person.sees('What you have entered does not exist')
      await person.paste(name, subject)
    }
    await person.submit('Register')
    assert.deepEqual((await ann.get(`/subjects/importing-${language}/versions/1`)).references, [{ name, subject, version: 1 }])
  }
}

async function a_syntax_error_comes_first_and_the_editor_goes_to_its_line(person) {
  const lines = ['{"type": "record", "name": "Long", "fields": [', ...Array.from({ length: 60 }, (_, at) => `{"name": "f${at}", "type": "int"},`)]
  lines[39] = lines[39].replace(',', '')
  for (const [subject, button, status] of [['', 'Check', 422], ['broken', 'Check', 200], ['broken', 'Register', 422]]) {
    await person.open(`check?subject=${subject}`)
    await person.paste('Schema', lines.join('\n'))
    await person.submit(button, status)
    assert.deepEqual([await person.texts('.excerpt i'), await person.text('.faulty i')], [['38', '39', '40', '41', '42'], '40'])
    assert.doesNotMatch(await person.text(), /f12/)
  }
  if (!person.scripts) return
  await person.activate(person.find('link', 'Go to line 40'))
  await eventually(async () => assert.deepEqual(await person.page.evaluate(() => {
    const { value, selectionStart, scrollTop } = document.activeElement
    const gutter = document.querySelector('.gutter')
    return [value.slice(0, selectionStart).split('\n').length, gutter.textContent.slice(-2), scrollTop > 0 && gutter.scrollTop === scrollTop]
  }), [40, '61', true]))
}

async function the_search_takes_an_id_a_guid_and_a_version(person, { ann }) {
  const { id, guid } = await ann.get('/subjects/orders-value/versions/2')
  for (const text of [String(id), guid, 'orders-value@2']) {
    await person.open('subjects')
    await person.paste('Search', text)
    await person.submit('Search')
    assert.deepEqual(await person.rows('Exact matches'), [['orders-value', 'version 2', `id ${id}`]])
    assert.doesNotMatch(await person.text(), /No subject .*matches/)
    assert.deepEqual(await person.texts('.notice'), [])
  }
}

async function an_undeleted_subject_lacks_the_version_that_was_rolled_back(person, { ann }) {
  for (const schema of ['"int"', '"long"', '"double"']) await ann.register('revived', schema)
  await ann.call('DELETE', '/subjects/revived/versions/3')
  await ann.call('DELETE', '/subjects/revived')
  await person.open('restore?subject=revived')
  await person.submit('Undelete')
  assert.deepEqual(await ann.versions('revived'), [1, 2])
  assert.deepEqual((await ann.get('/x/audit?subject=revived')).slice(-2).map(event => event.version), [2, 1])
}

async function a_version_is_deprecated_and_enabled(person, { ann }) {
  await ann.register('aging', FIRST)
  await person.open('version?subject=aging')
  for (const [button, badge, state] of [['Deprecate', 'deprecated', 'DEPRECATED'], ['Enable', 'enabled', 'ENABLED']]) {
    await person.unfold('More')
    if (button === 'Deprecate') await person.follow(button)
    await person.submit(button)
    assert.equal(await person.text('.facts .badge'), badge)
    assert.equal((await ann.get('/subjects/aging/versions/1')).state ?? 'ENABLED', state)
  }
}

async function a_delete_is_soft_then_permanent_and_needs_the_typed_name(person, { ann }) {
  const has = async (live, all) => assert.deepEqual([await ann.versions('doomed'), await ann.versions('doomed', true)], [live, all])
  const confirm = async (typed, button, status) => {
    await person.type('Name of the subject', typed)
    await person.submit(button, status)
  }
  await ann.register('doomed', FIRST)
  await ann.register('doomed', SECOND)
  await person.open('version?subject=doomed&version=2')
  await person.unfold('More')
  await person.follow('Delete the version')
  await confirm('Doomed', 'Soft-delete', 400)
  await person.sees('Nothing was deleted')
  await has([1, 2], [1, 2])
  await confirm('doomed', 'Soft-delete')
  await has([1], [1, 2])
  await person.follow('Undelete')
  await person.submit('Undelete')
  await has([1, 2], [1, 2])
  await person.unfold('More')
  await person.follow('Delete the subject')
  await confirm('doomed', 'Soft-delete')
  await has([], [1, 2])
  await person.unfold('More')
  await person.follow('Delete the subject permanently')
  await person.sees('This cannot be undone.')
  await confirm('', 'Delete permanently', 400)
  await has([], [1, 2])
  await confirm('doomed', 'Delete permanently')
  await person.sees('Deleted permanently.')
  await has([], [])
}

async function a_draft_is_proposed_and_another_person_approves_it(person, { ann, ben, other }) {
  await ann.register('proposed', FIRST)
  await other.signIn(ben.key)
  await other.open('check?subject=proposed')
  assert.equal(await other.find('button', 'Register').count(), 0)
  await other.paste('Schema', SECOND)
  await other.submit('Propose as a draft')
  await other.sees('The draft waits for approval.')
  assert.deepEqual([await other.texts('main form button'), await ann.versions('proposed')], [['Discard'], [1]])
  await person.open('subject?subject=proposed')
  await person.follow(/^Draft 1 /)
  await person.sees('by key:ben', 'Note.text added')
  await person.submit('Approve')
  assert.equal((await ann.get('/subjects/proposed/versions/2')).schema, SECOND)
}

async function a_context_is_created_and_deleted(person, { ann }) {
  await person.follow('Contexts', 'header')
  await person.paste('Name', 'trial')
  await person.paste('Description', 'For one afternoon')
  await person.submit('Save the context')
  await person.sees('.trial For one afternoon')
  assert.equal((await ann.get('/contexts/.trial')).description, 'For one afternoon')
  assert.equal(await person.find('link', 'Delete .staging').count(), 0)
  await person.follow('Delete .trial')
  await person.submit('Delete the context')
  assert.deepEqual(await ann.get('/contexts'), ['.', '.sensors', '.staging'])
}

// From the widest level to the narrowest. The subject `money` shows each in turn, or the one in `.staging` does.
async function settings_and_modes_hold_at_every_level_and_name_their_source(person, { ann }) {
  for (const [scope, source, subject, level, mode] of [
    [':.__GLOBAL:', 'all contexts', ':.staging:returns-value', 'FORWARD', 'READWRITE'],
    ['', 'the default context', 'money', 'FULL', 'READWRITE'],
    [':.staging:', 'context .staging', ':.staging:returns-value', 'NONE', 'IMPORT'],
    ['money', 'subject money', 'money', 'FULL_TRANSITIVE', 'READONLY'],
  ]) {
    await person.open(`settings?scope=${scope}`)
    await person.choose('Compatibility level', level)
    await person.choose('Mode', mode)
    await person.submit('Save the settings')
    await person.open(`subject?subject=${subject}&view=settings`)
    assert.deepEqual((await person.rows('Settings in force')).slice(0, 2), [['Mode', mode, source], ['Compatibility level', level, source]])
    assert.equal((await ann.get(`/config/${subject}?defaultToGlobal=true`)).compatibilityLevel, level)
    assert.equal((await ann.get(`/mode/${subject}?defaultToGlobal=true`)).mode, mode)
  }
  assert.equal(await person.find('link', 'Register a version').count(), 0)
  await person.follow('Change')
  await person.choose('Mode', 'Not set')
  await person.submit('Save the settings')
  await person.choose('Compatibility level', 'Not set')
  await person.submit('Save the settings')
  const inherited = (await person.rows('Settings in force')).slice(0, 2).map(row => row.slice(1))
  assert.deepEqual(inherited, [['READWRITE', 'the default context'], ['FULL', 'the default context']])
}

module.exports = [
  a_check_says_why_and_what_would_be_accepted, a_file_is_checked_and_registered, a_schema_is_registered, a_version_is_deprecated_and_enabled,
  a_delete_is_soft_then_permanent_and_needs_the_typed_name, a_draft_is_proposed_and_another_person_approves_it,
  imports_are_offered_as_references, a_syntax_error_comes_first_and_the_editor_goes_to_its_line,
  the_search_takes_an_id_a_guid_and_a_version, an_undeleted_subject_lacks_the_version_that_was_rolled_back,
  a_refusal_leads_to_its_fix, a_context_is_created_and_deleted, settings_and_modes_hold_at_every_level_and_name_their_source,
]
