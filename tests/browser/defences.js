// What the browser and the registry refuse together: changes without the right, ended sessions, and other sites.
const assert = require('node:assert/strict')
const { once } = require('node:events')
const { readFileSync } = require('node:fs')
const { createServer } = require('node:https')
const { Person, eventually } = require('./person')
const { Registry } = require('./registry')
const { checkEach } = require('./report')
const { fill } = require('./sample')

const stateOf = async ann => (await ann.get('/subjects/money/versions/1')).state ?? 'ENABLED'

// Counts the links and buttons of the open page that lead to a change. Only the form of a check changes nothing.
function offers(person) {
  const links = ['register', 'delete', 'restore'].map(page => `main a[href*="/${page}?"]`)
  return person.page.locator([...links, 'main form[method=post]:not([action$="/check"]) button', '[formaction]'].join()).count()
}

async function a_viewer_is_offered_no_change_and_is_refused_a_forged_one({ person, ann, vera }) {
  const pages = ['subject?subject=orders-value', 'subject?subject=carts-value', 'version?subject=money', 'version?subject=carts-value',
    'check?subject=money', 'draft?subject=orders-value&draft=1', 'settings', 'settings?scope=money', 'contexts']
  for (const [key, isOffered] of [[ann.key, true], [vera.key, false]]) {
    await person.signIn(key)
    for (const page of pages) {
      await person.open(page)
      assert.equal(await offers(person) > 0, isOffered, page)
    }
  }
  await person.page.locator('header form').evaluate(form => {
    form.action = form.action.replace('sign-out', 'state')
    for (const [name, value] of [['subject', 'money'], ['version', 1], ['state', 'DISABLED']]) {
      form.append(Object.assign(document.createElement('input'), { name, value }))
    }
  })
  await person.submit('Sign out', 403)
  assert.equal(await stateOf(ann), 'ENABLED')
}

async function a_revoked_key_ends_its_session({ person, admin, ann }) {
  const leaver = await admin.as('leaver', 'operator')
  await person.signIn(leaver.key)
  await person.open('version?subject=money')
  await person.unfold('More')
  await person.follow('Deprecate')
  await admin.call('DELETE', `/x/keys/${leaver.keyId}`)
  await person.submit('Deprecate', 403)
  await person.sees('Your session has ended.')
  assert.equal(await stateOf(ann), 'ENABLED')
  await person.open('subjects')
  assert.match(person.address, /^sign-in\?/)
}

async function the_cookie_is_hidden_from_scripts_and_does_not_open_the_api({ person, ann }) {
  await person.signIn(ann.key)
  const cookies = (await person.context.cookies()).map(({ name, secure, httpOnly, sameSite }) => [name.slice(0, 7), secure, httpOnly, sameSite])
  assert.deepEqual(cookies, [['__Host-', true, true, 'Lax']])
  assert.equal(await person.page.evaluate(() => document.cookie), '')
  assert.equal((await person.context.request.get(`${person.site.api}/subjects`)).status(), 401)
}

// The stranger even has the token. Another port is the same site, so it gets the cookie too, and only `Origin` stops it.
async function a_form_of_another_origin_changes_nothing({ person, ann, stranger }) {
  await person.signIn(ann.key)
  const token = await person.page.locator('[name=token]').inputValue()
  const fields = Object.entries({ token, subject: 'money', version: 1, state: 'DEPRECATED' })
    .map(([name, value]) => `<input name="${name}" value="${value}">`)
  stranger.html = `<form method="post" action="${person.site.ui}/state">${fields.join('')}<button>Win</button></form>`
  for (const origin of stranger.origins) {
    await person.page.goto(origin)
    await person.submit('Win', 403)
    await person.sees('Forms are accepted only from')
    assert.equal(await stateOf(ann), 'ENABLED')
  }
  // The same form counts on a page of the registry.
  await person.open('subjects')
  await person.page.locator('main').evaluate((main, html) => { main.innerHTML = html }, stranger.html)
  await person.submit('Win')
  assert.equal(await stateOf(ann), 'DEPRECATED')
}

async function no_other_page_can_frame_one({ person, ann, stranger }) {
  await person.signIn(ann.key)
  stranger.html = `<iframe src="${person.site.ui}/delete?subject=money"></iframe>`
  await person.page.goto(stranger.origins[0])
  assert.equal(await person.page.frames()[1].locator('form').count(), 0)
  await eventually(async () => assert.match(person.incidents.join(), /frame-ancestors 'none'/))
  person.incidents.splice(0)
}

// This also shows that the other checks would notice a violation.
async function the_content_policy_stops_an_inline_script({ person }) {
  await person.open('sign-in')
  await person.page.evaluate(() => document.body.append(Object.assign(document.createElement('script'), { text: 'document.title = "ran"' })))
  assert.notEqual(await person.page.title(), 'ran')
  await eventually(async () => assert.match(person.incidents.join(), /Content Security Policy/))
  person.incidents.splice(0)
}

async function anotherSite() {
  const stranger = { html: '' }
  stranger.server = createServer({ cert: readFileSync('server.pem'), key: readFileSync('server.key') }, (_, response) => {
    response.setHeader('Content-Type', 'text/html').end(stranger.html)
  })
  await once(stranger.server.listen(0, '127.0.0.1'), 'listening')
  return Object.assign(stranger, { origins: ['127.0.0.1', 'localhost'].map(host => `https://${host}:${stranger.server.address().port}`) })
}

async function defences(browser, { site }) {
  const [admin, stranger] = [new Registry(site), await anotherSite()]
  const people = await fill(admin)
  await checkEach([
    a_viewer_is_offered_no_change_and_is_refused_a_forged_one, a_revoked_key_ends_its_session,
    the_cookie_is_hidden_from_scripts_and_does_not_open_the_api, a_form_of_another_origin_changes_nothing, no_other_page_can_frame_one,
    the_content_policy_stops_an_inline_script,
  ], async defence => {
    const person = await Person.at(browser, site, { origins: stranger.origins })
    await defence({ person, admin, stranger, ...people })
    person.hadNoIncident()
  })
  stranger.server.close()
}

module.exports = { defences }
