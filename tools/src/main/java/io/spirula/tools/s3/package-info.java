/** The small S3 client with which the tools exercise a gateway. */
package io.spirula.tools.s3;
