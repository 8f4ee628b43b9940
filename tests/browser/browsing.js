// Finding subjects among many. The counts of these pages are compared with a model in tests/integration/web_ui/test_company.py.
const assert = require('node:assert/strict')
const { inspect } = require('./inspection')
const { eventually } = require('./person')
const { record } = require('./registry')

async function typing_searches_names_and_enter_also_the_schemas(person) {
  if (!person.scripts) return
  await person.open('subjects')
  await person.type('Search', 'address')
  await eventually(() => person.sees('1 subject', 'Press Enter to search inside the schemas'))
  assert.deepEqual(await person.rows('Matches inside schemas'), [])

  await person.loading(() => person.page.keyboard.press('Enter'))
  assert.deepEqual([(await person.rows('Subjects'))[0][0], (await person.rows('Matches inside schemas'))[0][0]], ['address', 'address shop.Address'])
}

async function a_large_list_opens_with_groups(person, { ann }) {
  for (let number = 0; number < 102; number += 1) await ann.register(`:.many:${['trams', 'buses'][number % 2]}.line${number}-value`, '"int"')
  await person.open('subjects?context=.many')
  assert.deepEqual(await person.texts('.groups li'), ['buses 51', 'trams 51'])
  if (person.scripts) await inspect(person)
  await person.follow('trams 51')
  await person.sees('51 subjects that you may read in the group trams')
}

async function the_row_of_a_field_leads_to_the_versions_that_have_it(person, { ann }) {
  await ann.call('PUT', '/config/dated', { compatibility: 'NONE' })
  for (const names of [['id'], ['id', 'zone'], ['id', 'zone', 'a'], ['id', 'b'], ['id', 'zone', 'c']]) {
    await ann.register('dated', record('Dated', names.map(name => ({ name, type: 'int' }))))
  }
  await person.open('subject?subject=dated')
  await person.follow('History of zone')
  await person.sees('Dated.zone is in versions 2–3, 5 of dated.')
}

module.exports = [typing_searches_names_and_enter_also_the_schemas, a_large_list_opens_with_groups, the_row_of_a_field_leads_to_the_versions_that_have_it]
