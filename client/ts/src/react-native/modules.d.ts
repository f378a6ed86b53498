// The parts of React Native that the components use. The real packages are too large to install for compiling the SDK, so TestExpo checks
// the components against their declarations instead of these.

declare module "react-native" {
  import type { Component, ComponentType, ReactElement, ReactNode } from "react";

  export type ViewStyle = object;
  export type StyleProp<T> = T | false | undefined | readonly StyleProp<T>[];
  interface Subscription { remove(): void }
  interface Size { width: number; height: number }
  export interface NativeScrollEvent { contentOffset: { y: number }; contentSize: Size; layoutMeasurement: Size }
  type Listener<T> = (event: { nativeEvent: T }) => void;

  export interface ViewProps {
    children?: ReactNode;
    style?: StyleProp<ViewStyle>;
    role?: "alert" | "button" | "heading" | "img" | "link";
    accessible?: boolean;
    onAccessibilityEscape?(): void;
    onLayout?: Listener<{ layout: Size }>;
    tabIndex?: 0 | -1;
    testID?: string;
  }
  export interface TextProps extends Omit<ViewProps, "tabIndex"> {
    numberOfLines?: number;
    allowFontScaling?: boolean;
    onPress?(): void;
    onLongPress?(): void;
  }
  export interface PressableProps extends Omit<ViewProps, "style"> {
    style?: StyleProp<ViewStyle> | ((state: { pressed: boolean }) => StyleProp<ViewStyle>);
    disabled?: boolean;
    hitSlop?: number;
    onPress?(): void;
    onTouchEnd?(event: { cancelable: boolean; preventDefault(): void }): void;
    onLongPress?(): void;
  }
  export interface TextInputProps extends ViewProps {
    value?: string;
    placeholder?: string;
    placeholderTextColor?: string;
    autoCapitalize?: "none";
    autoCorrect?: boolean;
    autoFocus?: boolean;
    maxLength?: number;
    multiline?: boolean;
    selection?: { start: number; end: number };
    onChangeText?(text: string): void;
    onSelectionChange?: Listener<{ selection: { start: number; end: number } }>;
  }
  interface ScrollViewProps extends ViewProps {
    contentContainerStyle?: StyleProp<ViewStyle>;
    horizontal?: boolean;
    keyboardShouldPersistTaps?: "always" | "handled";
    maintainVisibleContentPosition?: { minIndexForVisible: number };
    maximumZoomScale?: number;
    scrollEventThrottle?: number;
    onContentSizeChange?(): void;
    onScroll?: Listener<NativeScrollEvent>;
  }
  export interface FlatListProps<T> extends ScrollViewProps {
    data: readonly T[];
    ListFooterComponent?: ReactElement | null;
    ListHeaderComponent?: ReactElement | null;
    keyExtractor?(item: T): string;
    renderItem(info: { item: T }): ReactElement;
  }

  export const Text: ComponentType<TextProps>;
  export const Pressable: ComponentType<PressableProps>;
  export const FlatList: <T>(props: FlatListProps<T>) => ReactElement;
  export const Image: ComponentType<ViewProps & { source: { uri: string }; resizeMode?: "contain"; onError?(): void }>;
  export const KeyboardAvoidingView: ComponentType<ViewProps & { behavior: "padding"; keyboardVerticalOffset: number }>;
  export const Modal: ComponentType<ViewProps & {
    transparent?: boolean;
    visible?: boolean;
    statusBarTranslucent?: boolean;
    navigationBarTranslucent?: boolean;
    supportedOrientations?: ("portrait" | "landscape")[];
    onRequestClose(): void;
  }>;
  export class View extends Component<ViewProps> {
    measureInWindow(callback: (x: number, y: number) => void): void;
  }
  export class TextInput extends Component<TextInputProps> {
    focus(): void;
  }
  export class ScrollView extends Component<ScrollViewProps> {
    scrollTo(to: { y: number; animated: boolean }): void;
    scrollToEnd(options: { animated: boolean }): void;
  }

  export const AccessibilityInfo: { announceForAccessibility(text: string): void };
  export const AppState: { currentState: string; addEventListener(type: "change", listener: (state: string) => void): Subscription };
  export const BackHandler: { addEventListener(type: "hardwareBackPress", listener: () => boolean): Subscription };
  export const I18nManager: { isRTL: boolean };
  export const Keyboard: { dismiss(): void };
  export const Linking: { openURL(url: string): Promise<unknown> };
  export const Platform: { OS: "android" | "ios" | "web" };
  export const StyleSheet: { absoluteFill: ViewStyle; hairlineWidth: number; create<T extends Record<string, ViewStyle>>(styles: T): T };
  export function useColorScheme(): "light" | "dark" | null;
}

declare module "react-native-safe-area-context" {
  import type { ComponentType } from "react";
  import type { ViewProps } from "react-native";

  export const initialWindowMetrics: object | null;
  export const SafeAreaProvider: ComponentType<ViewProps & { initialMetrics: object | null }>;
  export const SafeAreaView: ComponentType<ViewProps>;
  export function useSafeAreaFrame(): { y: number };
}
