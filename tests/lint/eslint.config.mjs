import js from '@eslint/js'
import globals from 'globals'

export default [
  js.configs.recommended,
  { files: ['shared/**'], languageOptions: { globals: globals.browser } },
  // A test of the web UI also has functions that run in the page.
  { files: ['tests/**', 'infra/**'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
]
