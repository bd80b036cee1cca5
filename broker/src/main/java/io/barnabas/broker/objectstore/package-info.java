/**
 * Opens and checks the store that the keys {@code remote.store.*} name. {@link
 * io.barnabas.broker.objectstore.ObjectStores} is the entrance. Nothing here refers to a class of the AWS SDK.
 */
package io.barnabas.broker.objectstore;
