// The packages are in target/programs. Unlike import, require finds them there through NODE_PATH.
const js = require('@eslint/js');
const globals = require('globals');

const IN_BROWSERS = ['console/**', 'tools/site/**'];

module.exports = [
  js.configs.recommended,
  { rules: { eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error' } },
  { files: IN_BROWSERS.map(directory => `${directory}/*.js`), languageOptions: { globals: globals.browser } },
  { ignores: IN_BROWSERS, languageOptions: { globals: globals.node } },
];
