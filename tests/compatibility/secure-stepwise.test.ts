import { securedInOrder } from './orders.js';

securedInOrder(['gossip', 'tls', 'acl']);
