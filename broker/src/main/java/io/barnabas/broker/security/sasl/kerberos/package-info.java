/** The broker's side of GSSAPI. The JDK checks the tickets. */
package io.barnabas.broker.security.sasl.kerberos;
