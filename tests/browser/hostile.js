// Hostile names and texts in every place that a user can fill, and in every parameter.
const assert = require('node:assert/strict')
const commands = require('./commands')
const { overflow } = require('./inspection')
const { PHONE, Person, eventually } = require('./person')
const { Registry, record, segment } = require('./registry')
const { check, count } = require('./report')

// Each element and attribute that a text tries to make is named `injected`, or runs a script.
const TEXTS = {
  markup: '</title></textarea></pre></option></select><injected></injected><script>alert(1)</script><img src=x onerror=alert(2)><!--',
  quotes: `" injected="1" autofocus onfocus="alert(3)" ' injected='2' \` \\ &lt; $(exit 1)`,
  'two dots': '..',
  'one dot': '.',
  'parts of an address': '../a%2Fb%2e%2e/?c=d&subject=e#f+g%;',
  'a script address': 'javascript:alert(4)//',
  'marks of direction': '\u202eright\u200f\u2067 שלום 😀',
  '900 bytes': 'W'.repeat(900),
}
// The names of principals and contexts have lower limits than those of subjects.
const MAX_PRINCIPAL = 200
const MAX_CONTEXT = 200
const PARAMETERS = {
  subjects: ['q', 'by', 'context', 'state', 'cursor', 'done', 'sort', 'page', 'level', 'type', 'group', 'within', 'inside'], subject: ['subject', 'before'],
  version: ['subject', 'version', 'view', 'cursor'], versions: ['language', 'state', 'cursor'], difference: ['subject', 'old'],
  check: ['subject', 'schema', 'references', 'metadata', 'ruleSet', 'language'],
  draft: ['subject', 'draft'], settings: ['scope'], contexts: ['name', 'description', 'context'], lookup: ['q', 'context'],
  decode: ['message', 'header', 'context', 'format'], audit: ['subject', 'principal', 'outcome', 'context', 'from', 'to'], api: ['operation', 'type'],
  drafts: ['context', 'cursor'], 'sign-in': ['next'], authorize: ['issuer', 'next'], callback: ['error', 'code', 'state'],
}

const address = (page, fields) => `${page}?${new URLSearchParams(fields)}`

function injections(root) {
  const found = []
  for (const element of document.querySelectorAll('*')) {
    if (element.matches('injected, body script, main img, style, iframe')) found.push(element.outerHTML)
    for (const { name, value } of element.attributes) {
      const leaves = ['href', 'src', 'action', 'formaction'].includes(name) && !value.startsWith('#') && !new URL(value, location).href.startsWith(root)
      // The editor's own script moves its coloured text with the scroll bars.
      const isScroll = name === 'style' && element.matches('[aria-hidden=true] > div') && /^translate:( -?[\d.]+px){1,2};$/.test(value)
      if (leaves || (/^(on|injected|style|autofocus)/.test(name) && !isScroll)) found.push(`${name}=${value}`)
    }
  }
  // An open comment or text area would swallow the end of the page.
  return document.querySelector('body > footer') ? found : [...found, 'the page has no end']
}

async function isHarmless(person) {
  assert.deepEqual(await person.page.evaluate(injections, `${person.site.ui}/`), [], person.address)
  assert.equal(await overflow(person.page), 0, `${person.address} scrolls sideways`)
  person.hadNoIncident()
  count('hostile')
}

// Asserts that the page is harmless, and that these elements have the text unchanged.
async function shows(person, text, ...selectors) {
  await isHarmless(person)
  for (const selector of selectors) {
    const values = await person.page.locator(selector).evaluateAll(all => all.map(one => one.value ?? one.textContent))
    assert(values.some(value => value.includes(text)), `${person.address}: no ${selector} has the text: ${values}`)
  }
}

// Makes the subject `text`, whose two versions, draft and settings have the text everywhere.
async function plant(admin, text, number) {
  const principal = text.slice(0, MAX_PRINCIPAL)
  const author = await admin.as(principal, 'operator')
  const field = name => ({ name, type: 'string', doc: text, default: text, 'confluent:tags': [text] })
  const schema = (...names) => record('Hostile', names.map(field), { doc: text })
  const more = {
    references: [{ name: text, subject: 'target', version: 1 }],
    metadata: { tags: { '**.a': [text] }, properties: { owner: text, [text]: text } },
  }
  await author.register(text, schema('a'), more)
  const { id } = await author.register(text, schema('a', 'b'), more)
  await author.call('POST', `/subjects/${segment(text)}/drafts`, { schema: schema('a', 'b', 'c'), ...more })
  await author.call('PUT', `/config/${segment(text)}`, { compatibilityGroup: text, defaultMetadata: more.metadata })
  const json = JSON.stringify({ title: text, type: 'object', properties: { [text]: { enum: [text], description: text } } })
  await author.register(`json-${number}`, json, { schemaType: 'JSON' })
  await author.call('POST', '/contexts', { name: `described-${number}`, description: text })
  return { author, principal, id }
}

async function readEverywhere(person, text, number, { principal, id }) {
  const subject = text
  const follow = async (link, ...selectors) => {
    await person.follow(link)
    await shows(person, text, ...selectors)
  }
  await person.open(address('subjects', { by: 'name', q: text }))
  await shows(person, text, '#q', 'td a')
  await person.loading(() => person.page.locator('td a').filter({ has: person.page.getByText(text, { exact: true }) }).click())
  assert.equal(await person.page.locator('h1').textContent(), text)
  await person.follow('History')
  await shows(person, principal, '.timeline bdi', '.principal')
  await follow('version 2', 'h1', '.tree p', '.tree .tag')
  await follow('Text')
  await follow('As stored')
  await follow('References', 'td code', '.graph title')
  await follow('Example')
  // The example of the longest text does not fit into an address.
  if (text !== TEXTS['900 bytes']) await follow('Open it in the decoder')
  for (const [page, fields, ...selectors] of [
    ['difference', { subject }, 'h1'], ['draft', { subject, draft: 1 }, 'h1'], ['settings', { scope: subject }, 'td code', '#compatibilityGroup'],
    ['register', { subject, from: 2 }, '#subject'], ['version', { subject: `json-${number}` }, '.tree .name'], ['lookup', { q: id }, 'td a'],
    ['audit', { subject }, 'td a'], ['contexts', {}, 'td bdi'],
  ]) {
    await person.open(address(page, fields))
    await shows(person, text, ...selectors)
  }
}

// The results of typing come by another way: the script puts them into the page.
async function searchWhileTyping(person, text) {
  await person.open('subjects?by=name&q=none')
  await person.paste('Search', text)
  await eventually(async () => assert.equal(new URL(person.page.url()).searchParams.get('q'), text))
  await shows(person, text, 'td a')
}

async function changeByForms(person, text, { author }) {
  const subject = text
  await person.open(address('check', { subject, schema: text }))
  await person.submit('Check')
  await shows(person, text, '#schema', '#subject')
  await person.open(address('delete', { subject }))
  await person.paste('Name of the subject', text)
  await person.submit('Soft-delete')
  assert.deepEqual([await author.versions(subject), await author.versions(subject, true)], [[], [1, 2]])
  await person.follow('Undelete')
  await shows(person, text, 'h1')
  await person.submit('Undelete')
  assert.deepEqual(await author.versions(subject), [1, 2])
  await person.open(address('restore', { subject }))
  const [command] = await commands.offered(person.page)
  // A deleted version makes the answer show that the shell has passed on this very subject.
  await author.call('DELETE', `/subjects/${segment(subject)}/versions/1`)
  assert.equal(commands.run(command, author.key), '[1]')
}

async function inContextName(person, admin, text) {
  const context = `.x${text.replaceAll(':', '').slice(0, MAX_CONTEXT)}`
  await admin.register(`:${context}:inner`, '"int"')
  await person.open(address('subjects', { context }))
  await shows(person, context, 'header .context', 'option:checked', 'td a')
  await person.follow(/inner$/)
  assert.equal(await person.page.locator('h1').textContent(), `:${context}:inner`)
  await isHarmless(person)
}

// All parameters of a page at once, and for markup each alone: the refusal of one may hide the others.
async function inParameters(person, text, isEachAlone) {
  for (const [page, names] of Object.entries(PARAMETERS)) {
    for (const chosen of [names, ...(isEachAlone && names.length > 1 ? names.map(name => [name]) : [])]) {
      const fields = { subject: 'target', ...Object.fromEntries(chosen.map(name => [name, text])) }
      await person.page.goto(`${person.site.ui}/${address(page, fields)}`)
      await isHarmless(person)
    }
  }
}

async function hostile(browser, { site }) {
  const [admin, person] = [new Registry(site), await Person.at(browser, site, { viewport: PHONE })]
  await admin.register('target', record('Target', []))
  for (const [number, [kind, text]] of Object.entries(TEXTS).entries()) {
    await check(`${kind}: in names and texts`, async () => {
      const planted = await plant(admin, text, number)
      await person.signIn(planted.author.key)
      await readEverywhere(person, text, number, planted)
      await searchWhileTyping(person, text)
      await changeByForms(person, text, planted)
    })
    await check(`${kind}: in the name of a context`, () => inContextName(person, admin, text))
  }
  await check('the lists of all of them', async () => {
    for (const page of ['subjects?context=*', 'versions', 'statistics', 'audit', 'contexts', 'version?subject=target&view=references']) {
      await person.open(page)
      await isHarmless(person)
    }
  })
  await check('markup and quotes in each parameter', () => inParameters(person, TEXTS.quotes + TEXTS.markup, true))
  await check('a script address in all parameters', () => inParameters(person, TEXTS['a script address'], false))
  await check('the search for injections finds a planted one', async () => {
    await person.page.locator('main').evaluate(main => { main.innerHTML = '<a href="javascript:0" injected>' })
    assert.deepEqual(await person.page.evaluate(injections, site.ui), ['href=javascript:0', 'injected='])
  })
}

module.exports = { hostile }
