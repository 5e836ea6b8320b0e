// Names an asset by its symbol, or in full once the console has shown another with that symbol: `EUR/2` and `EUR/4`.
import { type ComponentChildren, createContext } from 'preact';
import { useContext, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { parseAsset } from './format.ts';
import { Text } from './text.tsx';

const Names = createContext({ sharedSymbols: new Set<string>(), register: (_asset: string): void => {} });

export function AssetNames({ children }: { readonly children: ComponentChildren }) {
  const [firstBySymbol] = useState(() => new Map<string, string>());
  const [sharedSymbols, setSharedSymbols] = useState(() => new Set<string>());
  const register = (asset: string): void => {
    const { symbol } = parseAsset(asset);
    if (!firstBySymbol.has(symbol)) firstBySymbol.set(symbol, asset);
    if (firstBySymbol.get(symbol) !== asset) setSharedSymbols((shared) => (shared.has(symbol) ? shared : new Set(shared).add(symbol)));
  };
  return <Names.Provider value={useMemo(() => ({ sharedSymbols, register }), [sharedSymbols])}>{children}</Names.Provider>;
}

export function AssetName({ asset }: { readonly asset: string }) {
  const { sharedSymbols, register } = useContext(Names);
  useLayoutEffect(() => register(asset), [asset]);
  const { symbol } = parseAsset(asset);
  return <Text value={sharedSymbols.has(symbol) ? asset : symbol} />;
}
