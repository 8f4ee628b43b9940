// Runs the commands that empty states offer.
const assert = require('node:assert/strict')
const { spawnSync } = require('node:child_process')
const { count } = require('./report')

// By itself, curl ends with 0 after any status.
const STRICT_CURL = 'curl() { command curl --silent --show-error --fail-with-body --noproxy "*" "$@"; }\n'

// Returns those of the open page that call the API and have no placeholder.
async function offered(page) {
  const commands = await page.locator('.empty pre').allTextContents()
  assert.equal(commands.length, await page.locator('.empty').count(), 'each empty state has a command')
  return commands.filter(command => command.startsWith('curl ') && !command.includes('"TEXT"'))
}

// Returns what the command prints.
function run(command, key) {
  const env = { PATH: process.env.PATH, REGISTRAR_API_KEY: key }
  const { status, stdout, stderr } = spawnSync('sh', ['-c', STRICT_CURL + command], { encoding: 'utf8', env })
  assert.equal(status, 0, `${command}\n${stdout}${stderr}`)
  count('commands')
  return stdout
}

module.exports = { offered, run }
