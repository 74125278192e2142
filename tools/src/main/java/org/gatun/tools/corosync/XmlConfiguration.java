package org.gatun.tools.corosync;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Converts {@code corosync.xml} to the text of {@code corosync.conf}. Each element below the root becomes a section,
 * and each attribute a key. Text content is ignored, and external entities are rejected. Each instance is used once.
 * Not thread-safe.
 */
final class XmlConfiguration extends DefaultHandler {
    private static final String ROOT = "corosync";
    private static final String NAMESPACE = "xmlns";
    private static final String NAMESPACE_PREFIX = "xmlns:";
    private static final String INDENT = "    ";

    private final StringBuilder text;
    private int depth;
    private boolean hasValidRoot;

    private XmlConfiguration(final String title) {
        text = new StringBuilder(title);
    }

    /**
     * Returns the title line followed by the configuration, or an empty array if the root element is not
     * {@code corosync} without a namespace.
     *
     * @throws SAXException if the document is not well-formed or refers to an external entity
     */
    static byte[] convert(final Path file, final String title) throws IOException, SAXException {
        final XmlConfiguration configuration = new XmlConfiguration(title);
        try (InputStream in = Files.newInputStream(file)) {
            final SAXParserFactory factory = SAXParserFactory.newInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.newSAXParser().parse(new InputSource(in), configuration);
        } catch (final ParserConfigurationException e) {
            throw new SAXException(e);
        }
        return configuration.hasValidRoot
                ? configuration.text.append('\n').toString().getBytes(StandardCharsets.UTF_8)
                : new byte[0];
    }

    @Override
    public InputSource resolveEntity(final String publicId, final String systemId) throws SAXException {
        throw new SAXException("external entities are refused: " + systemId);
    }

    @Override
    public void startElement(final String uri, final String localName, final String name, final Attributes attributes) {
        if (depth == 0) {
            final String namespace = attributes.getValue(NAMESPACE);
            hasValidRoot = ROOT.equals(name) && (namespace == null || namespace.isEmpty());
        } else {
            text.append("\n\n").append(INDENT.repeat(depth - 1)).append(name).append(" {");
        }
        for (int i = 0; i < attributes.getLength(); i++) {
            final String key = attributes.getQName(i);
            if (!NAMESPACE.equals(key) && !key.startsWith(NAMESPACE_PREFIX)) {
                text.append("\n" + INDENT.repeat(depth) + key + ": " + attributes.getValue(i));
            }
        }
        depth++;
    }

    @Override
    public void endElement(final String uri, final String localName, final String name) {
        depth--;
        if (depth > 0) {
            text.append('\n').append(INDENT.repeat(depth - 1)).append('}');
        }
    }
}
