// What must hold on every page.
const assert = require('node:assert/strict')
const { readFileSync } = require('node:fs')
const { DESKTOP, PHONE } = require('./person')
const { count } = require('./report')

const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8')
// The colour scheme changes only colours. So each width gets all default rules once, and those about colours in the other scheme.
const COLOURS = { runOnly: ['color-contrast', 'link-in-text-block'] }
const LOOKS = [[DESKTOP, 'light', {}], [DESKTOP, 'dark', COLOURS], [PHONE, 'dark', {}], [PHONE, 'light', COLOURS]]

async function axeFindings(options) {
  const { violations, passes } = await axe.run({ ...options, resultTypes: ['violations'] })
  if (!passes.length) return ['axe has checked nothing']
  return violations.flatMap(({ id, nodes }) => nodes.slice(0, 3).map(node => `${id}: ${node.html.slice(0, 200)}: ${node.failureSummary}`))
}

// `bdi` has the names and texts that users give, and `.prose` those of the OpenAPI document.
function numbersWithoutLink() {
  const [found, walker] = [[], document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)]
  while (walker.nextNode()) {
    const { data, parentElement } = walker.currentNode
    if (/\b\d+\b/.test(data) && !parentElement.closest('a[href], code, samp, pre, .prose, select, textarea, .editor, bdi, time')) found.push(data)
  }
  return found
}

// A short name in a table has one line, and a day has no time.
function untidyCells() {
  const isBroken = name => /^[\w:.]{1,24}$/.test(name.textContent) && new Set([...name.getClientRects()].map(box => box.top)).size > 1
  const days = [...document.querySelectorAll('td[data-label="Last used"]')].filter(cell => cell.textContent.includes(':'))
  return [...document.querySelectorAll('td :is(bdi, code, samp)')].filter(isBroken).concat(days).map(element => element.textContent)
}

// Returns the pixels by which the page scrolls sideways.
const overflow = page => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)

async function look(page, viewport, colorScheme) {
  await page.setViewportSize(viewport)
  await page.emulateMedia({ colorScheme })
}

// Judges the open page at both widths and in both colour schemes, with all its details unfolded.
async function inspect(person) {
  const { page } = person
  await page.evaluate(() => document.querySelectorAll('details').forEach(details => { details.open = true }))
  await page.evaluate(AXE)
  const findings = (await page.evaluate(numbersWithoutLink)).map(text => `a number is no link: ${text}`)
  const grounds = new Set()
  for (const [viewport, scheme, rules] of LOOKS) {
    await look(page, viewport, scheme)
    const [found, pixels] = [await page.evaluate(axeFindings, rules), await overflow(page)]
    if (viewport === DESKTOP) found.push(...(await page.evaluate(untidyCells)).map(text => `an untidy cell: ${text}`))
    if (pixels > 0) found.push(`the page scrolls sideways by ${pixels} px`)
    findings.push(...found.map(text => `${viewport.width} px, ${scheme}: ${text}`))
    grounds.add(await page.evaluate(() => getComputedStyle(document.body).backgroundColor))
  }
  assert.deepEqual(findings, [])
  assert.equal(grounds.size, 2, 'dark and light differ')
  person.hadNoIncident()
  count('pages')
  count('axe', LOOKS.length)
}

// The links of the pages that one person has seen.
class Links {
  constructor(person) {
    Object.assign(this, { person, targets: new Map() })
  }

  async collect() {
    const { page } = this.person
    const links = await page.locator('a').evaluateAll(links => links.map(link => link.getAttribute('href')))
    for (const link of new Set(links)) {
      if (link.startsWith('#')) {
        assert(await page.evaluate(id => !!document.getElementById(id), link.slice(1)), `there is no ${link}`)
        continue
      }
      const [address, fragment] = new URL(link, page.url()).href.split('#')
      this.targets.set(address, [...this.targets.get(address) ?? [], ...(fragment ? [fragment] : [])])
    }
  }

  // Asks for each address once. A redirect does not count: it may lead to the sign-in.
  async answer() {
    const dead = []
    for (const [address, fragments] of this.targets) {
      assert(address.startsWith(`${this.person.site.ui}/`), `${address} leaves the pages`)
      const answer = await this.person.context.request.get(address, { maxRedirects: 0 })
      const text = await answer.text()
      if (answer.status() !== 200 || !fragments.every(id => text.includes(` id="${id}"`))) dead.push(`${answer.status()} ${address}`)
    }
    assert.deepEqual(dead, [])
    count('links', this.targets.size)
  }
}

module.exports = { Links, inspect, look, overflow }
