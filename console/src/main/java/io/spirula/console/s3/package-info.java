/**
 * The proxy through which the console's pages use an S3 gateway. It signs their S3, IAM and Admin Ops requests, so that
 * a browser needs neither a secret key nor CORS rules. It uses only the gateway's public APIs, and imports nothing of
 * the gateway or the manager.
 */
package io.spirula.console.s3;
