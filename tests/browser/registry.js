// The API of the registry under test: it fills the registry, and shows what a page has really changed.
const assert = require('node:assert/strict')
const { readFileSync } = require('node:fs')
const { text } = require('node:stream/consumers')

// Dots are escaped too, for the subjects `.` and `..`.
const segment = name => encodeURIComponent(name).replaceAll('.', '%2E')
const record = (name, fields, more = {}) => JSON.stringify({ type: 'record', name, ...more, fields })

class Registry {
  constructor(site, key = site.key) {
    Object.assign(this, { site, key })
  }

  // Returns status and body. `fetch` would resolve dots in the path.
  async send(method, path, body) {
    const url = new URL(this.site.api)
    const headers = { 'X-API-Key': this.key, ...(body && { 'Content-Type': 'application/json' }) }
    const options = { method, path: url.pathname.replace(/\/$/, '') + path, headers, ca: readFileSync('ca.pem'), agent: false }
    const answer = await new Promise((resolve, reject) => {
      require(`node:${url.protocol.slice(0, -1)}`).request(url, options, resolve).on('error', reject).end(body && JSON.stringify(body))
    })
    return { status: answer.statusCode, body: JSON.parse(await text(answer) || 'null') }
  }

  async call(method, path, body) {
    const answer = await this.send(method, path, body)
    assert(answer.status < 300, `${method} ${path}: ${JSON.stringify(answer)}`)
    return answer.body
  }

  get(path) {
    return this.call('GET', path)
  }

  register(subject, schema, more = {}) {
    return this.call('POST', `/subjects/${segment(subject)}/versions`, { schema, ...more })
  }

  // Returns the numbers of the live versions, or with `deleted` of all.
  async versions(subject, deleted = false) {
    const { status, body } = await this.send('GET', `/subjects/${segment(subject)}/versions?deleted=${deleted}`)
    assert([200, 404].includes(status), JSON.stringify(body))
    return status === 200 ? body : []
  }

  // Returns the registry as the holder of a new key sees it.
  async as(principal, role) {
    const { id, key } = await this.call('POST', '/x/keys', { principal, roles: [role] })
    return Object.assign(new Registry(this.site, key), { keyId: id })
  }
}

module.exports = { Registry, record, segment }
