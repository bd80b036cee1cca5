/** Derives the passwords of delegation tokens from the secret that all nodes share. */
package io.barnabas.broker.security.token;
