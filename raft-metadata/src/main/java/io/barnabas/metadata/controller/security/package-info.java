/** The deciders for ACLs, SCRAM users, client quotas and delegation tokens. */
package io.barnabas.metadata.controller.security;
