/** The story of the key/value page. */
import { topologyOn } from './hosts.mjs';

const CHECKOUT = `# Read by the checkout service at start-up.
server:
  port: 8080
  shutdown: graceful
database:
  url: postgres://postgres.service.consul:5432/shop
  pool:
    size: 20
    timeout: 5s
payments:
  currencies: [EUR, USD, CNY]
  retries: 3
`;

const KEYS = {
  'checkout.yaml': CHECKOUT,
  'gateway.toml': '[http]\nport = 443\n',
  'limits.json': '{"cart": 50, "ordersPerMinute": 600}',
  'mail.properties': 'host=smtp.service.consul\nport=587\n',
  ...Object.fromEntries(
    ['coupons', 'gift-cards', 'reviews', 'wishlist'].map((name) => [`features/${name}`, 'on']),
  ),
  ...Object.fromEntries(['cn', 'eu', 'us'].map((name) => [`regions/${name}`, 'open'])),
};

/** Reviews edited values, and a deletion. */
export async function keys(ui, shoot, [host]) {
  const kv = (command) => host.run(`docker exec consul-node1 consul kv ${command}`);
  const row = (name) => ui.part('kv-list').getByTitle(name, { exact: true });
  await ui.open(topologyOn('shop', host.image, [host.entry]));
  await ui.plan();
  await ui.apply();
  await ui.part('summary').waitFor();
  for (const [key, value] of Object.entries(KEYS)) await kv(`put shop/${key} '${value}'`);
  await ui.menu('view-kv');
  await row('shop/').click();
  await row('checkout.yaml').click();
  await ui.part('kv-value').getByRole('textbox').fill(CHECKOUT.replace('size: 20', 'size: 40'));
  await ui.part('kv-count').first().waitFor();
  await ui.part('kv-list').getByText('port=587').waitFor();
  await shoot('editor');
  await row('features/').click();
  await ui.part('kv-list').getByRole('button', { name: 'on' }).first().click();
  await ui.page.keyboard.type('off\n');
  await shoot('folder');
  await ui.part('kv-review-all').click();
  await ui.part('kv-write').waitFor();
  await shoot('review');
  await ui.closeDialog();
  await ui.part('kv-history').click();
  await shoot('history');
  await ui.closeDialog();
  await ui.part('kv-list').press('Delete');
  await ui.part('kv-write').waitFor();
  await shoot('delete');
}
