package io.barnabas.containers;

import java.beans.IntrospectionException;
import java.beans.Introspector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A Java agent that needs java.beans, as the Prometheus JMX exporter does. */
public final class IntrospectingAgent {
    private IntrospectingAgent() {}

    public static void premain(String options) throws IntrospectionException {
        for (var property : Introspector.getBeanInfo(Throwable.class).getPropertyDescriptors()) {
            System.out.println("The agent found the property " + property.getName());
        }
    }

    static byte[] jar() throws IOException {
        var name = IntrospectingAgent.class.getName();
        var path = name.replace('.', '/') + ".class";
        var manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", name);
        var bytes = new ByteArrayOutputStream();
        try (var jar = new JarOutputStream(bytes, manifest);
                var code = IntrospectingAgent.class.getResourceAsStream("/" + path)) {
            jar.putNextEntry(new JarEntry(path));
            code.transferTo(jar);
        }
        return bytes.toByteArray();
    }
}
