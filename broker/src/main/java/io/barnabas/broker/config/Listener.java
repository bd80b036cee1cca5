package io.barnabas.broker.config;

import java.net.InetAddress;
import java.net.UnknownHostException;

import io.barnabas.broker.client.connection.HostPort;

/**
 * One entry of listeners or advertised.listeners.
 *
 * @param name upper case, unique within the broker
 * @param host empty for all interfaces
 * @param port 0 for any free port
 */
public record Listener(String name, String host, int port, SecurityProtocol protocol) {
    /** Whether other machines may reach a listener with this host. */
    static boolean isBeyondLoopback(String host) {
        try {
            return host.isEmpty() || !InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            // The broker cannot listen at this address, and says so.
            return false;
        }
    }

    @Override
    public String toString() {
        return name + "://" + new HostPort(host, port);
    }
}
