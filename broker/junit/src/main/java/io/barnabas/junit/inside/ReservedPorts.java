package io.barnabas.junit.inside;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Free ports that stay free while their node is stopped. Each is held by a socket that is bound but does not listen.
 * Linux then refuses connections to the port, lets a server listen on it, and gives it to nobody who asks for any port.
 */
final class ReservedPorts {
    static final String HOST = "127.0.0.1";

    private final List<Socket> holders = new ArrayList<>();

    int take() throws IOException {
        var host = InetAddress.getAllByName(HOST)[0];
        var holder = new Socket();
        holders.add(holder);
        holder.setReuseAddress(true);
        holder.bind(new InetSocketAddress(host, 0));
        var address = new InetSocketAddress(host, holder.getLocalPort());
        try (var server = new ServerSocket()) {
            server.setReuseAddress(true);
            server.bind(address);
        } catch (BindException notShared) {
            // On this operating system, the holder would keep our own node out.
            holder.close();
        }
        return address.getPort();
    }

    void close() {
        try {
            for (var holder : holders) {
                holder.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
