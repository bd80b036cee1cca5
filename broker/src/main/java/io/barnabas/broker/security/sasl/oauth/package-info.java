/** The broker's side of OAUTHBEARER. Its classes, and jose4j, are loaded only if a listener has this mechanism. */
package io.barnabas.broker.security.sasl.oauth;
