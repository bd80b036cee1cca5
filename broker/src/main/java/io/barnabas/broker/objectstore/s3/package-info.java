/**
 * A bucket, reached through the AWS SDK. In the distribution, this package has a class loader of its own, so no other
 * package may refer to it.
 */
package io.barnabas.broker.objectstore.s3;
