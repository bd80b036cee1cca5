/**
 * Handlers of the APIs for ACLs, quotas, SCRAM credentials, delegation tokens and SASL. Each node describes them from its
 * own metadata; the active controller changes them.
 */
package io.barnabas.broker.handler.security;
