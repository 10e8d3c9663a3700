// The console serves these modules from WebJars, so the checkout has no files for them.
declare module '*/lib/marked.js';
declare module '*/lib/uplot.js';
