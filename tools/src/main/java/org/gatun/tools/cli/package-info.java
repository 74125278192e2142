/** What all tools share: parsing options by getopt's rules, help, output and exit statuses. */
package org.gatun.tools.cli;
