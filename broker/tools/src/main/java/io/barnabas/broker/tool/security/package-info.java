/** What the commands and scripts share for secured clusters: client files, secrets and missing rights. */
package io.barnabas.broker.tool.security;
