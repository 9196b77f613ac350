export { healthOf } from '../ui/health.js';
