package io.barnabas.broker.telemetry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;

/** A read-only MBean with the attributes of one series or several. One thread changes it, and any may read it. */
final class MetricBean implements DynamicMBean {
    private volatile List<SeriesReader> readers;
    /** Kept, because an exporter asks for it several times in each scrape. */
    private volatile MBeanInfo info;

    MetricBean(SeriesReader first) {
        show(List.of(first));
    }

    void add(SeriesReader reader) {
        show(Stream.concat(readers.stream(), Stream.of(reader)).toList());
    }

    /** Returns false, and changes nothing, if it is the last one. */
    boolean removeUnlessLast(SeriesReader reader) {
        if (readers.size() == 1) {
            return false;
        }
        show(readers.stream().filter(other -> other != reader).toList());
        return true;
    }

    private void show(List<SeriesReader> all) {
        var first = all.get(0).metric();
        var attributes = all.stream()
                .map(SeriesReader::metric)
                .distinct()
                .flatMap(metric -> BeanAttributes.of(metric).stream())
                .toArray(MBeanAttributeInfo[]::new);
        var description = first.kind().isAttribute() ? first.bean().type() : first.help();
        readers = all;
        info = new MBeanInfo(MetricBean.class.getName(), description, attributes, null, null, null);
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        return info;
    }

    @Override
    public Object getAttribute(String name) throws AttributeNotFoundException {
        var value = read(List.of(name)).get(name);
        if (value == null) {
            throw new AttributeNotFoundException(name);
        }
        return value;
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        var values = read(List.of(names));
        var found = new AttributeList(names.length);
        for (var name : names) {
            var value = values.get(name);
            if (value != null) {
                found.add(new Attribute(name, value));
            }
        }
        return found;
    }

    private Map<String, Object> read(List<String> names) {
        var values = new HashMap<String, Object>();
        for (var reader : readers) {
            var metric = reader.metric();
            if (!metric.kind().isAttribute() || names.contains(metric.name())) {
                reader.readInto(values);
            }
        }
        return values;
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
        throw new AttributeNotFoundException(attribute.getName() + " is read-only");
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        return new AttributeList();
    }

    @Override
    public Object invoke(String operation, Object[] arguments, String[] signature) throws ReflectionException {
        throw new ReflectionException(new NoSuchMethodException(operation), "A metric has no operations");
    }
}
