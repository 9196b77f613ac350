import styles from './long-name.module.css';

const LONG_FROM = 24;

/** Long names often share their beginning, which is their Compose project. Returns their last words, or else their last characters. */
const endOf = (name: string): string => /(?<=[-_.]).{6,16}$/.exec(name)?.[0] ?? name.slice(-12);

/** Shows a name that loses its middle if it does not fit. */
export function LongName({ name }: { readonly name: string }) {
  if (name.length < LONG_FROM) return <strong className="truncate">{name}</strong>;
  const end = endOf(name);
  return (
    <strong className={styles.name}>
      <span className="truncate">{name.slice(0, -end.length)}</span>
      <span>{end}</span>
    </strong>
  );
}
