package org.gatun.client;

/**
 * A network link of the local node.
 *
 * @param name the link number and address, such as {@code 0 10.77.0.1}
 * @param status {@code OK} or, with knet, one character per node
 */
public record CfgLink(String name, String status) {}
