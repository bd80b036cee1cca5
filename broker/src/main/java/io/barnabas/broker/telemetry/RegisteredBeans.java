package io.barnabas.broker.telemetry;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The MBeans of one node in an MBean server. It never touches a bean that another has registered. For one thread. */
final class RegisteredBeans {
    private static final Logger LOG = LoggerFactory.getLogger(RegisteredBeans.class);
    /** Kafka quotes all other values of tags. */
    private static final Pattern UNQUOTED = Pattern.compile("[-\\w%. \\t]*");

    private final MBeanServer server;
    private final Map<ObjectName, MetricBean> beans = new HashMap<>();

    RegisteredBeans(MBeanServer server) {
        this.server = server;
    }

    int size() {
        return beans.size();
    }

    /** Returns false if the name is taken. */
    boolean add(MetricSeries series, SeriesReader reader) {
        var name = nameOf(series);
        var bean = beans.get(name);
        if (bean != null) {
            bean.add(reader);
            return true;
        }
        try {
            bean = new MetricBean(reader);
            server.registerMBean(bean, name);
            beans.put(name, bean);
            return true;
        } catch (InstanceAlreadyExistsException e) {
            return false;
        } catch (JMException e) {
            throw new IllegalStateException("Could not register the MBean " + name, e);
        }
    }

    /** Precondition: {@link #add} has returned true for these. */
    void remove(MetricSeries series, SeriesReader reader) {
        var name = nameOf(series);
        if (!beans.get(name).removeUnlessLast(reader)) {
            beans.remove(name);
            unregister(name);
        }
    }

    void clear() {
        beans.keySet().forEach(this::unregister);
        beans.clear();
    }

    private void unregister(ObjectName name) {
        try {
            server.unregisterMBean(name);
        } catch (JMException e) {
            LOG.debug("A JMX client has removed the MBean {} already", name, e);
        }
    }

    private static ObjectName nameOf(MetricSeries series) {
        var metric = series.metric();
        var name = new StringBuilder(metric.bean().domain())
                .append(":type=")
                .append(metric.bean().type());
        if (!metric.kind().isAttribute()) {
            name.append(",name=").append(metric.name());
        }
        series.tags(true)
                .forEach(
                        (tag, value) -> name.append(',').append(tag).append('=').append(quoted(value)));
        try {
            return new ObjectName(name.toString());
        } catch (MalformedObjectNameException e) {
            throw new IllegalArgumentException("Not the name of an MBean: " + metric, e);
        }
    }

    private static String quoted(String value) {
        return UNQUOTED.matcher(value).matches() ? value : ObjectName.quote(value);
    }
}
