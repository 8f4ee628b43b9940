// What someone meets who pastes a first schema, and then reads its page. Each flow has subjects of its own.
const assert = require('node:assert/strict')
const { PHONE, eventually } = require('./person')
const { record } = require('./registry')

const VISIT = '{"type": "object", "properties": {"page": {"type": "string"}}}'

async function the_language_is_recognized_until_one_is_chosen(person) {
  await person.open('check?subject=pasted')
  for (const [language, schema] of [['Protobuf', 'syntax = "proto3"; message Visit {}'], ['Avro', record('Visit', [])], ['JSON Schema', VISIT]]) {
    await person.paste('Schema', schema)
    await person.submit('Check')
    await person.sees('It would be accepted', `The text was read as ${language}.`)
  }

  await person.choose('Type', 'Avro')
  await person.submit('Check')
  await person.sees('It would be refused.')
  assert.equal(await person.field('Type').inputValue(), 'AVRO')
}

async function a_json_file_is_registered_in_its_own_language(person, { ann }) {
  for (const [subject, schema, language] of [['loaded-record', record('Visit', []), 'AVRO'], ['loaded-string', '{"type": "string"}', 'JSON']]) {
    await person.open(`check?subject=${subject}`)
    await person.upload('Or choose or drop a file', 'visit.json', schema)
    if (person.scripts) await eventually(async () => assert.equal(await person.field('Schema').inputValue(), schema))
    await person.submit('Check')
    await person.submit('Register')
    assert.equal((await ann.get(`/subjects/${subject}/versions/1`)).schemaType ?? 'AVRO', language)
  }
}

async function types_are_shown_as_a_reader_says_them(person, { ann }) {
  const types = [
    [{ type: 'bytes', logicalType: 'decimal', precision: 8, scale: 4, 'connect.name': 'Decimal' }, 'decimal(8, 4)'],
    [{ type: 'int', logicalType: 'date' }, 'date'],
    [['null', { type: 'string', 'avro.java.string': 'String' }], 'union<null, string>'],
    [{ type: 'array', items: { type: 'long', logicalType: 'timestamp-millis' }, samples: [[1]] }, 'array<timestamp-millis>'],
    [{ type: 'string', logicalType: 'date' }, 'string(logicalType="date")'],
    [{ type: 'fixed', name: 'Sum', size: 8, logicalType: 'decimal', precision: 9 }, 'Sum', 'decimal(9, 0)'],
  ]
  await ann.register('typed', record('diary.date', types.map(([type], at) => ({ name: `f${at}`, type }))))
  await person.open('subject?subject=typed')
  assert.deepEqual(await person.texts('.tree .kind'), ['record', ...types.flatMap(([, ...shown]) => shown)])
  assert.deepEqual(await person.texts('.tree .kind a'), ['Sum'])
}

async function references_names_the_users_of_earlier_versions(person, { ann }) {
  for (const doc of ['first', 'second', 'third', 'fourth']) await ann.register('place', record('Place', [], { doc }))
  await person.open('subject?subject=place&view=references')
  await person.sees('no references and no referrers')

  for (const [subject, version] of [['trips', 1], ['tours', 3]]) {
    await ann.register(subject, record(subject, [{ name: 'to', type: 'Place' }]), { references: [{ name: 'Place', subject: 'place', version }] })
  }
  await person.open('subject?subject=place&view=references')
  assert.deepEqual(await person.rows('Importers that are behind'), [['tours', 'version 1', 'version 3', ''], ['trips', 'version 1', 'version 1', '']])
  await person.open('version?subject=place&version=3&view=references')
  assert.deepEqual(await person.rows('Referrers'), [['tours', 'version 1']])
}

async function the_line_with_the_owner_fits_a_phone(person, { ann }) {
  const viewport = person.page.viewportSize()
  await person.page.setViewportSize(PHONE)
  try {
    for (const owner of ['payments-platform@example.com', 'w'.repeat(80)]) {
      await ann.register('owned', '"int"', { metadata: { properties: { owner } } })
      await person.open('subject?subject=owned')
      await person.sees(owner)
      const ends = await person.page.locator('.facts dd').evaluateAll(all => all.map(fact => fact.getBoundingClientRect().right))
      assert(Math.max(...ends) <= PHONE.width, `the facts end at ${ends} px`)
    }
  } finally {
    await person.page.setViewportSize(viewport)
  }
}

module.exports = [
  the_language_is_recognized_until_one_is_chosen, a_json_file_is_registered_in_its_own_language, types_are_shown_as_a_reader_says_them,
  references_names_the_users_of_earlier_versions, the_line_with_the_owner_fits_a_phone,
]
