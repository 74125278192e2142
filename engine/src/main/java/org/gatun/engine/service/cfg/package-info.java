/** The cfg service: ring and node status, shutdown voting, node kill and configuration reload. */
package org.gatun.engine.service.cfg;
