// Every other story runs with firewalld.
import '../integration/packet-filter.test.js';
