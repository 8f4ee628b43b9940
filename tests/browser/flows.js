// Runs the flows in one way: with a mouse, with the keyboard only, or on a phone without scripts.
const assert = require('node:assert/strict')
const browsing = require('./browsing')
const catalogue = require('./catalogue')
const changing = require('./changing')
const newcomer = require('./newcomer')
const { Person, WAYS, eventually } = require('./person')
const reading = require('./reading')
const { Registry } = require('./registry')
const { check, checkEach, count } = require('./report')
const { fill } = require('./sample')
const schemaPages = require('./schema_pages')
const scripted = require('./scripted')

async function run(flows, browser, { site, way }, people) {
  const [person, other] = [await WAYS[way](browser, site), await WAYS[way](browser, site)]
  await person.signIn(people.ann.key)
  assert.equal(await person.page.locator('footer[hidden]').count(), person.scripts ? 0 : 1, 'whether the script runs')
  await checkEach(flows, async flow => {
    await other.context.clearCookies()
    await flow(person, { ...people, other })
    person.hadNoIncident()
    other.hadNoIncident()
    count('flows')
  })
}

async function flows(browser, job) {
  // The reading flows come first: they count on the sample as it is.
  await run([...reading, ...scripted[job.way], ...catalogue, ...changing, ...newcomer, ...schemaPages, ...browsing], browser, job, await fill(new Registry(job.site)))
}

// For a front that differs from the others only in its events.
async function firstChange(browser, job) {
  const chosen = changing.filter(flow => ['a_schema_is_registered', 'a_file_is_checked_and_registered'].includes(flow.name))
  assert.equal(chosen.length, 2)
  await run(chosen, browser, job, { ann: await new Registry(job.site).as('ann', 'operator') })
}

async function large(browser, { site, last }) {
  await check('the list is paged, and typing finds the last subject', async () => {
    const person = await Person.at(browser, site)
    await person.signIn(site.key)
    await person.follow('Next page')
    assert.equal((await person.rows('Subjects')).length, 25)
    await person.choose('In', 'Start of the name')
    await person.type('Search', last)
    await eventually(async () => assert.deepEqual((await person.rows('Subjects')).map(([name]) => name), [last]))
    person.hadNoIncident()
  })
}

module.exports = { firstChange, flows, large }
