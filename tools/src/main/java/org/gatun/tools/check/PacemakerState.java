package org.gatun.tools.check;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * The cluster status as reported by pacemaker. Immutable.
 *
 * @param isInMaintenance whether maintenance mode is on, in which pacemaker does not touch resources
 * @param nodes the nodes known to pacemaker
 */
record PacemakerState(boolean isInMaintenance, List<Node> nodes) {
    /**
     * The status of one pacemaker node.
     *
     * @param id the corosync node id
     * @param isClean whether pacemaker knows what is running on the node
     * @param resources the number of resources running on the node
     */
    record Node(String id, String name, boolean isOnline, boolean isClean, int resources) {}

    /**
     * Parses the output of {@code crm_mon --output-as=xml}. Returns an empty Optional if it is not a cluster status.
     */
    static Optional<PacemakerState> parse(final String text) {
        final Reader reader = new Reader();
        try {
            final SAXParserFactory factory = SAXParserFactory.newInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.newSAXParser().parse(new InputSource(new StringReader(text)), reader);
        } catch (final ParserConfigurationException | SAXException | IOException e) {
            return Optional.empty();
        }
        return reader.nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new PacemakerState(reader.isInMaintenance, List.copyOf(reader.nodes)));
    }

    private static final class Reader extends DefaultHandler {
        private final List<Node> nodes = new ArrayList<>();
        private boolean isInMaintenance;

        @Override
        public void startElement(
                final String uri, final String localName, final String name, final Attributes attributes) {
            if (name.equals("cluster_options")) {
                isInMaintenance = "true".equals(attributes.getValue("maintenance-mode"));
            } else if (name.equals("node") && attributes.getValue("resources_running") != null) {
                nodes.add(new Node(
                        attributes.getValue("id"),
                        attributes.getValue("name"),
                        "true".equals(attributes.getValue("online")),
                        "false".equals(attributes.getValue("unclean")),
                        Integer.parseInt(attributes.getValue("resources_running"))));
            }
        }
    }
}
