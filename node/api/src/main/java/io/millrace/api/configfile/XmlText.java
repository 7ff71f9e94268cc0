package io.millrace.api.configfile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Configuration written in XML, with {@link Attributes}. Owned by one call. */
record XmlText(Attributes attributes) {
    private static final Set<String> ROOTS = Set.of("clickhouse", "yandex", "millrace");

    /** @param included what {@code incl="NAME"} stands for */
    static ConfigNode read(Path file, String rootName, Function<String, Optional<ConfigNode>> included)
            throws IOException, SAXException, ParserConfigurationException {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
        factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
        // A configuration file must not make the parser read other files or contact hosts.
        factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
        DocumentBuilder builder = factory.newDocumentBuilder();
        builder.setErrorHandler(null);
        Element root = builder.parse(file.toFile()).getDocumentElement();
        if (!ROOTS.contains(root.getNodeName()) && !rootName.equals(root.getNodeName())) {
            throw new ConfigException("Configuration file " + file + " must have <" + rootName + "> as its root, not <"
                    + root.getNodeName() + ">");
        }
        return new XmlText(new Attributes(file, included)).node(root);
    }

    private ConfigNode node(Element element) {
        List<ConfigNode> children = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        NodeList nodes = element.getChildNodes();
        for (int i = 0; i < nodes.getLength(); i++) {
            Node node = nodes.item(i);
            if (node instanceof Element child) {
                if (child.hasChildNodes() || !attributes.isLeftOut(child.getNodeName(), attributesOf(child))) {
                    children.add(node(child));
                }
            } else if (node.getNodeType() == Node.TEXT_NODE || node.getNodeType() == Node.CDATA_SECTION_NODE) {
                text.append(node.getNodeValue());
            }
        }
        return attributes.apply(element.getNodeName(), attributesOf(element), text.toString().strip(), children);
    }

    private static Map<String, String> attributesOf(Element element) {
        Map<String, String> found = new LinkedHashMap<>();
        NamedNodeMap all = element.getAttributes();
        for (int i = 0; i < all.getLength(); i++) {
            found.put(all.item(i).getNodeName(), all.item(i).getNodeValue());
        }
        return found;
    }
}
