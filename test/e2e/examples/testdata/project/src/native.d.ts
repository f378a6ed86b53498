// React Native is too large to install here. TestExpo uses the real packages.
declare module "@react-native-async-storage/async-storage";
declare module "@react-native-community/netinfo";
declare module "expo-crypto";
declare module "expo-notifications";
declare module "react-native";
