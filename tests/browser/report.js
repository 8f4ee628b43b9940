// The lines that driver.py reads.
const tell = line => process.stdout.write(`${JSON.stringify(line)}\n`)
const count = (name, by = 1) => tell({ count: name, by })

// Runs one check. Its failure does not hide the checks after it.
async function check(what, run) {
  const failure = await run().then(() => '', error => error.stack.replaceAll(`${__dirname}/`, '').slice(0, 4000))
  tell({ what, failure })
}

// Runs functions as checks that are named by them.
async function checkEach(functions, run) {
  for (const one of functions) await check(one.name.replaceAll('_', ' '), () => run(one))
}

module.exports = { check, checkEach, count, tell }
