/** Mantine theme with the colours and proportions of the product. */
import {
  type CSSVariablesResolver,
  createTheme,
  defaultVariantColorsResolver,
  type MantineColorsTuple,
  MantineProvider,
  mergeThemeOverrides,
  type VariantColorsResolver,
} from '@mantine/core';
import { type ReactNode, useMemo } from 'react';
import { msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';

const teal: MantineColorsTuple = [
  '#e6f5f3',
  '#cfe9e6',
  '#a0d4ce',
  '#5eead4',
  '#2dd4bf',
  '#14b8a6',
  '#0d9488',
  '#0f766e',
  '#115e59',
  '#134e4a',
];

/** Mantine picks one text colour of filled elements for both colour schemes; this theme has one for each. */
const variantColorResolver: VariantColorsResolver = (input) => {
  const colors = defaultVariantColorsResolver(input);
  // White on Mantine's reds is below 4.5:1 in both schemes.
  if (input.variant === 'filled' && input.color === 'red')
    return {
      ...colors,
      background: 'var(--ry-bad)',
      hover: 'color-mix(in srgb, var(--ry-bad) 88%, var(--ry-text))',
      color: 'var(--ry-panel)',
    };
  // In the dark scheme, Mantine's subtle red is nearly white.
  if (input.variant === 'subtle' && input.color === 'red') return { ...colors, color: 'var(--ry-bad)' };
  const own = input.color === undefined || input.color === 'raft';
  return input.variant === 'filled' && own ? { ...colors, color: 'var(--ry-on-accent)' } : colors;
};

const theme = createTheme({
  variantColorResolver,
  primaryColor: 'raft',
  colors: { raft: teal },
  primaryShade: { light: 7, dark: 4 },
  autoContrast: true,
  luminanceThreshold: 0.4,
  fontFamily: 'var(--ry-sans)',
  fontFamilyMonospace: 'var(--ry-mono)',
  fontSizes: { xs: '11px', sm: '12.5px', md: '13px', lg: '15px', xl: '18px' },
  headings: { fontFamily: 'var(--ry-sans)', fontWeight: '650' },
  defaultRadius: 8,
  cursorType: 'pointer',
  respectReducedMotion: true,
  components: {
    Button: { defaultProps: { size: 'sm' } },
    TextInput: { defaultProps: { size: 'sm' } },
    Select: { defaultProps: { size: 'sm', allowDeselect: false } },
    MultiSelect: { defaultProps: { searchable: true, limit: 50 } },
    NumberInput: { defaultProps: { size: 'sm', allowDecimal: false, allowNegative: false } },
    Textarea: { defaultProps: { size: 'sm' } },
    Checkbox: { defaultProps: { iconColor: 'var(--ry-on-accent)' } },
    Radio: { defaultProps: { iconColor: 'var(--ry-on-accent)' } },
    Switch: { defaultProps: { size: 'sm' } },
    // The page itself never scrolls, and Mantine's scroll lock would add a style without a nonce.
    Modal: {
      defaultProps: {
        lockScroll: false,
        centered: true,
        radius: 12,
        overlayProps: { backgroundOpacity: 0.45 },
      },
    },
    Tooltip: { defaultProps: { openDelay: 350, withArrow: true, fz: 12 } },
  },
});

/** Maps Mantine's CSS variables to the product's design tokens in both colour schemes. */
const variables: CSSVariablesResolver = () => {
  const shared = {
    '--mantine-color-body': 'var(--ry-panel)',
    '--mantine-color-text': 'var(--ry-text)',
    '--mantine-color-dimmed': 'var(--ry-muted)',
    '--mantine-color-default': 'var(--ry-raised)',
    '--mantine-color-default-hover': 'var(--ry-accent-soft)',
    '--mantine-color-default-border': 'var(--ry-line)',
    '--mantine-color-default-color': 'var(--ry-text)',
    '--mantine-color-error': 'var(--ry-bad)',
    '--mantine-color-placeholder': 'var(--ry-muted)',
    '--mantine-color-anchor': 'var(--ry-accent)',
  };
  // Fields, menus and pop-ups use these greys.
  const dark = {
    '--mantine-color-disabled-color': 'color-mix(in srgb, var(--ry-muted) 55%, transparent)',
    '--mantine-color-dark-0': 'var(--ry-text)',
    '--mantine-color-dark-1': 'var(--ry-text)',
    '--mantine-color-dark-2': 'var(--ry-muted)',
    '--mantine-color-dark-3': 'var(--ry-muted)',
    '--mantine-color-dark-4': 'var(--ry-line)',
    '--mantine-color-dark-5': 'var(--ry-line)',
    '--mantine-color-dark-6': 'var(--ry-raised)',
    '--mantine-color-dark-7': 'var(--ry-panel)',
    '--mantine-color-dark-8': 'var(--ry-bg)',
    '--mantine-color-dark-9': 'var(--ry-bg)',
  };
  return { variables: {}, light: shared, dark: { ...shared, ...dark } };
};

/** Provides the theme, with Mantine's built-in labels in the user's language. */
export function Themed({ children }: { readonly children: ReactNode }) {
  const say = useSay();
  const translated = useMemo(() => {
    const closeButtonProps = { 'aria-label': say(msg`Close`) };
    return mergeThemeOverrides(theme, {
      components: {
        Modal: { defaultProps: { closeButtonProps } },
        Notification: { defaultProps: { withBorder: true, closeButtonProps } },
        InputClearButton: { defaultProps: closeButtonProps },
      },
    });
  }, [say]);
  return (
    <MantineProvider
      theme={translated}
      cssVariablesResolver={variables}
      defaultColorScheme="auto"
      getStyleNonce={() => cssNonce}
    >
      {children}
    </MantineProvider>
  );
}

/** CSP nonce that the main process puts into the page: style elements created at run time need it. */
export const cssNonce: string =
  document.querySelector('meta[property="csp-nonce"]')?.getAttribute('content') ?? '';
