// The flows that need the script of the pages.
const assert = require('node:assert/strict')
const { eventually } = require('./person')
const { LARGE, PAYMENT } = require('./sample')

async function single_keys_search_and_move_until_they_are_switched_off(person) {
  const { keyboard } = person.page
  const focused = () => person.page.evaluate(() => document.activeElement.id || document.activeElement.innerText)
  // A later page of versions has no schema above its list.
  await person.open('subject?subject=orders-value&before=9')
  for (const [key, expected] of [['j', 'version 3'], ['j', 'version 2'], ['k', 'version 3'], ['k', 'version 3']]) {
    await keyboard.press(key)
    assert.equal(await focused(), expected)
  }
  await person.loading(() => keyboard.press('/'))
  await eventually(async () => assert.equal(await focused(), 'q'))
  // In a field, `k` is a letter.
  await keyboard.type('orders-vak')
  await keyboard.press('Backspace')
  await eventually(async () => assert.deepEqual([person.address.includes('q=orders-va&'), (await person.rows('Subjects')).length], [true, 1]))
  await keyboard.press('ArrowDown')
  assert.equal(await focused(), 'orders-value')
  await keyboard.press('/')
  assert.equal(await focused(), 'q')
  for (const expected of ['shortcuts', 'orders-value']) {
    await person.activate(person.page.locator('#shortcuts'), 'Space')
    await keyboard.press('j')
    assert.equal(await focused(), expected)
  }
}

async function a_dropped_file_is_checked(person) {
  await person.open('check?subject=payments-value')
  const dataTransfer = await person.page.evaluateHandle(text => {
    const transfer = new DataTransfer()
    transfer.items.add(new File([text], 'payment.proto'))
    return transfer
  }, PAYMENT)
  await person.field('Schema').dispatchEvent('drop', { dataTransfer })
  await eventually(async () => assert.equal(await person.field('Schema').inputValue(), PAYMENT))
  await person.submit('Check')
  await person.sees('It is registered already, as version 1.')
}

async function a_button_copies_a_text(person, { ann }) {
  await person.context.grantPermissions(['clipboard-read', 'clipboard-write'])
  await person.open('version?subject=money&view=stored')
  await person.activate(person.find('button', 'Copy: Stored text'))
  await eventually(async () => assert.equal(await person.text('button.copy'), 'Copied'))
  assert.equal(await person.page.evaluate(() => navigator.clipboard.readText()), (await ann.get('/subjects/money/versions/1')).schema)
}

async function a_large_schema_is_filtered_and_its_index_leads_to_a_type(person) {
  const names = () => person.texts('.tree .name:visible')
  await person.open(`check?${new URLSearchParams({ schema: LARGE })}`)
  const all = await names()
  assert.equal(all.length, 55)
  await person.paste('Filter types and fields', 'INNER_7')
  assert.deepEqual([await names(), await person.texts('.index a:visible')], [['Part7', 'inner_7'], ['Part7']])
  await person.paste('Filter types and fields', '')
  assert.deepEqual(await names(), all)
  await person.activate(person.find('link', 'Part12', '.index'))
  assert.deepEqual(await person.texts(':target .name'), ['Part12', 'inner_12'])
}

const keyboard = [a_large_schema_is_filtered_and_its_index_leads_to_a_type, single_keys_search_and_move_until_they_are_switched_off, a_button_copies_a_text]

module.exports = { keyboard, mouse: [...keyboard, a_dropped_file_is_checked], scriptless: [] }
