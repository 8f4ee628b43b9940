// A person at a browser of their own. They find things by role and label, as a screen reader does.
const assert = require('node:assert/strict')

const DESKTOP = { width: 1200, height: 800 }
const PHONE = { width: 360, height: 740 }
const PATIENCE_MS = 30_000
const MAX_TABS = 300

const squeezed = text => text.replace(/\s+/g, ' ').trim()

class Person {
  // `origins` are those besides the registry's that this person's pages may ask.
  static async at(browser, site, { scripts = true, viewport = DESKTOP, origins = [] } = {}) {
    // The certificates are made for this run.
    const context = await browser.newContext({ javaScriptEnabled: scripts, viewport, ignoreHTTPSErrors: true })
    context.setDefaultTimeout(PATIENCE_MS)
    const person = Object.assign(new this(), { site, scripts, context, page: await context.newPage(), incidents: [] })
    person.watch([new URL(site.ui).origin, ...origins])
    return person
  }

  watch(origins) {
    const { page, incidents } = this
    const documents = new Set()
    page.on('request', request => {
      if (request.isNavigationRequest()) documents.add(request.url())
      if (!origins.includes(new URL(request.url()).origin)) incidents.push(`a request to ${request.url()}`)
    })
    page.on('response', response => {
      if (response.request().isNavigationRequest()) this.status = response.status()
      if (response.status() >= 500) incidents.push(`${response.status()} from ${response.url()}`)
    })
    // A violation of the content policy is such an error. So is the status of an error page, which the checks judge themselves.
    page.on('console', message => {
      const isStatus = message.text().startsWith('Failed to load resource: the server responded') && documents.has(message.location().url)
      if (message.type() === 'error' && !isStatus) incidents.push(`console: ${message.text()} (${message.location().url})`)
    })
    page.on('pageerror', error => incidents.push(`script: ${error.message}`))
    page.on('dialog', dialog => {
      incidents.push(`dialog: ${dialog.message()}`)
      return dialog.dismiss()
    })
  }

  // Asserts that no page has misbehaved since the last call.
  hadNoIncident() {
    assert.deepEqual(this.incidents.splice(0), [])
  }

  // Opens an address below the pages, and asserts its status.
  async open(address, status = 200) {
    await this.page.goto(`${this.site.ui}/${address}`)
    assert.equal(this.status, status, `the status of ${address}`)
  }

  // The address below the pages.
  get address() {
    assert(this.page.url().startsWith(`${this.site.ui}/`), this.page.url())
    return this.page.url().slice(this.site.ui.length + 1)
  }

  find(role, name, within = 'body') {
    return this.page.locator(within).getByRole(role, { name, exact: true })
  }

  field(label) {
    return this.page.getByLabel(label, { exact: true }).and(this.page.locator('input, select, textarea'))
  }

  async loading(act) {
    await Promise.all([this.page.waitForEvent('load'), act()])
  }

  async follow(name, within = 'main') {
    await this.loading(() => this.activate(this.find('link', name, within).first()))
    assert.equal(this.status, 200, `the status behind the link ${name}`)
  }

  async submit(name, status = 200) {
    await this.loading(() => this.activate(this.find('button', name)))
    assert.equal(this.status, status, `the status after ${name}: ${await this.text()}`)
  }

  async signIn(key) {
    await this.open('sign-in')
    await this.paste('API key', key)
    await this.submit('Sign in')
  }

  async unfold(summary) {
    await this.activate(this.page.locator('details:not([open]) > summary', { hasText: summary }).first())
  }

  async upload(label, name, text) {
    const [chooser] = await Promise.all([this.page.waitForEvent('filechooser'), this.activate(this.field(label), 'Space')])
    await chooser.setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })
  }

  // The visible text.
  async text(selector = 'main') {
    return squeezed((await this.texts(selector)).join(' '))
  }

  async texts(selector) {
    return (await this.page.locator(selector).allInnerTexts()).map(squeezed)
  }

  // The visible cells of a table.
  async rows(label) {
    const cells = rows => rows.map(row => [...row.cells].map(cell => cell.innerText))
    return (await this.page.locator(`table[aria-label="${label}"] tbody tr`).evaluateAll(cells)).map(row => row.map(squeezed))
  }

  async sees(...expected) {
    const text = await this.text()
    for (const one of expected) assert(one instanceof RegExp ? one.test(text) : text.includes(one), `${this.address} lacks ${one}: ${text}`)
  }

  activate(target) {
    return target.click()
  }

  paste(label, text) {
    return this.field(label).fill(text)
  }

  async type(label, text) {
    await this.paste(label, '')
    await this.page.keyboard.type(text)
  }

  // On a phone, the filters of a list are folded.
  async showFilters() {
    if (await this.page.locator('.folded:not([open]) > summary').isVisible()) await this.unfold('Filters')
  }

  async choose(label, option) {
    await this.showFilters()
    return this.field(label).selectOption({ label: option })
  }
}

// A person without a mouse. Only Tab moves the focus, and the focus must be visible where it arrives.
class Typist extends Person {
  async reach(target) {
    const element = await target.elementHandle()
    const nextKey = element => {
      if (document.activeElement === element) return getComputedStyle(element).outlineStyle === 'none' ? 'invisible' : 'there'
      const side = document.activeElement.compareDocumentPosition(element)
      return side & Node.DOCUMENT_POSITION_FOLLOWING ? 'Tab' : 'Shift+Tab'
    }
    const { keyboard } = this.page
    if (await element.evaluate(element => document.activeElement === document.body && !!element.closest('main'))) {
      await keyboard.press('Tab')
      // The first link of a page skips the header.
      if (await this.text(':focus') === 'Skip to the content') await keyboard.press('Enter')
    }
    for (let tabs = 0; tabs < MAX_TABS; tabs += 1) {
      const key = await element.evaluate(nextKey)
      assert.notEqual(key, 'invisible', `the focus on ${target} cannot be seen`)
      if (key === 'there') return
      await keyboard.press(key)
    }
    assert.fail(`Tab does not reach ${target}`)
  }

  async activate(target, key = 'Enter') {
    await this.reach(target)
    await this.page.keyboard.press(key)
  }

  async paste(label, text) {
    await this.activate(this.field(label), 'Control+A')
    await (text ? this.page.keyboard.insertText(text) : this.page.keyboard.press('Delete'))
  }

  async choose(label, option) {
    await this.showFilters()
    await this.activate(this.field(label), 'Home')
    const at = (await this.field(label).locator('option').allTextContents()).indexOf(option)
    assert(at >= 0, `${label} has no option ${option}`)
    for (let step = 0; step < at; step += 1) await this.page.keyboard.press('ArrowDown')
  }
}

// Repeats assertions until they hold, for what a script or a counter does later.
async function eventually(assertions) {
  for (const end = Date.now() + PATIENCE_MS; ; await new Promise(resolve => setTimeout(resolve, 25))) {
    try {
      return await assertions()
    } catch (error) {
      if (Date.now() > end) throw error
    }
  }
}

const WAYS = {
  mouse: (browser, site, options) => Person.at(browser, site, options),
  keyboard: (browser, site, options) => Typist.at(browser, site, options),
  scriptless: (browser, site, options) => Person.at(browser, site, { ...options, scripts: false, viewport: PHONE }),
}

module.exports = { WAYS, DESKTOP, PHONE, Person, Typist, eventually }
