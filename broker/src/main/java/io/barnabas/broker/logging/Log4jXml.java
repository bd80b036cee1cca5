package io.barnabas.broker.logging;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads XML without opening any other file. Files of log4j 1 name a DTD, which is skipped. */
final class Log4jXml {
    private Log4jXml() {}

    static List<Log4jElement> parse(String text) throws IOException {
        var factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false);
        factory.setProperty("jdk.xml.maxElementDepth", Log4jElement.MAX_DEPTH);
        try {
            return element("", factory.createXMLStreamReader(new StringReader(text.strip())))
                    .children();
        } catch (XMLStreamException e) {
            var place = e.getLocation();
            throw new IOException("it is no valid XML" + (place == null ? "" : " in line " + place.getLineNumber()), e);
        }
    }

    private static Log4jElement element(String name, XMLStreamReader reader) throws XMLStreamException {
        var children = new ArrayList<Log4jElement>();
        for (int i = 0; reader.isStartElement() && i < reader.getAttributeCount(); i++) {
            if (reader.getAttributePrefix(i).isEmpty()) {
                children.add(new Log4jElement(reader.getAttributeLocalName(i), reader.getAttributeValue(i), List.of()));
            }
        }
        var text = new StringBuilder();
        while (reader.hasNext() && reader.next() != XMLStreamConstants.END_ELEMENT) {
            if (reader.isStartElement()) {
                var tag = reader.getLocalName();
                children.add(element(tag.substring(tag.indexOf(':') + 1), reader));
            } else if (reader.isCharacters()) {
                text.append(reader.getText());
            }
        }
        return new Log4jElement(name, text.toString(), children);
    }
}
