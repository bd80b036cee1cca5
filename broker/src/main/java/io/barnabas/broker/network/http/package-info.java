/** The HTTP/1.1 server of the admin port and the schema registry, on Netty's codec. See decisions/0070. */
package io.barnabas.broker.network.http;
