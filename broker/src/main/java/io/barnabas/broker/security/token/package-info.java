/** The secret from which the passwords of delegation tokens are derived. */
package io.barnabas.broker.security.token;
